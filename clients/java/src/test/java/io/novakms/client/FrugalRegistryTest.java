package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.Unavailable;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client makes few calls to its provider, and still notices each change of its nodes. */
class FrugalRegistryTest {
  private static final String KEY = TestKeys.random().teePubkey();
  private static final int ACTIVE = 0;
  private static final int STOPPED = 1;

  @AutoClose private final FakeChain chain = new FakeChain();
  private double now;
  private final Nodes nodes =
      new RegisteredNodes(
              new Registry(chain.url(), FakeChain.CONTRACT),
              BigInteger.ONE,
              FewRounds::new,
              () -> now)
          .withOlderOnes();

  FrugalRegistryTest() throws IOException {}

  @ParameterizedTest
  @ValueSource(ints = {3, 15})
  void routineReadingTakesOneCallForEachRecord(int members) {
    start(members);

    assertThat(callsAfter(269)).isZero();
    assertThat(callsAfter(1)).isEqualTo(members + 2);
  }

  @Test
  void refreshNoticesAnotherList() {
    start(3);
    register(4, ACTIVE);

    callsAfter(300);

    assertThat(list()).hasSize(4);
  }

  @Test
  void refreshNoticesAChangedRecordOfAnyNode() {
    start(3);
    register(3, STOPPED);

    callsAfter(300);

    assertThat(list()).hasSize(2);
  }

  @Test
  void noNodeIsUsedOnceAllAreRevoked() {
    start(3);
    chain.version(2);
    now += 300;

    assertThatThrownBy(this::list).isInstanceOf(Unavailable.class);
    chain.tamper = response -> "{}";
    assertThatThrownBy(this::list).isInstanceOf(Unavailable.class);
    // Otherwise the client would turn to its fallback nodes.
    assertThat(nodes.isKnown()).isTrue();
  }

  @Test
  void changeThatAnInterruptedReadingSawIsKept() {
    start(3);
    register(1, STOPPED);
    chain.tamper = response -> chain.calls.get() > 2 ? "{}" : response;

    callsAfter(300);
    assertThat(list()).hasSize(2);
    now += 3000;
    assertThat(list()).hasSize(2);
  }

  @Test
  void interruptedReadingContinuesBeforeANodeIsUsed() {
    start(9);
    register(9, STOPPED);
    chain.tamper = response -> chain.calls.get() % 3 == 0 ? "{}" : response;
    chain.calls.set(0);
    now += 300;

    assertThat(list()).hasSize(8);
  }

  @Test
  void malformedRecordsAreNoChange() {
    start(3);
    String malformed = "{\"result\":\"0x" + "00".repeat(32) + "\"}";
    chain.tamper = response -> chain.calls.get() > 1 ? malformed : response;

    callsAfter(300);

    assertThat(list()).hasSize(3);
  }

  @Test
  void interruptedReadingLetsNoOtherCallUseAnOverdueList() {
    start(3);
    register(3, STOPPED);
    now += 4 * 3600;

    Background.interrupted(this::list);

    assertThat(list()).hasSize(2);
  }

  @Test
  void callWaitsForTheOverdueReadingOfAnotherCall() throws Exception {
    start(3);
    register(3, STOPPED);
    now += 4 * 3600;
    FutureTask<List<Node>> second = new FutureTask<>(this::list);
    Thread thread = new Thread(second);
    chain.tamper =
        response -> {
          if (thread.getState() == Thread.State.NEW) {
            thread.start();
            while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
              Thread.onSpinWait();
            }
          }
          return response;
        };

    assertThat(list()).hasSize(2);
    assertThat(second.get(1, TimeUnit.MINUTES)).hasSize(2);
  }

  @Test
  void refreshReadsAnOlderRegistryInFull() {
    register(1, ACTIVE);
    register(2, ACTIVE);
    chain.becomeOlder();
    assertThat(list()).hasSize(2);
    register(2, STOPPED);
    chain.becomeOlder();

    callsAfter(300);

    assertThat(list()).hasSize(1);
  }

  @Test
  void failedRefreshIsRepeatedAfterAMinute() {
    start(3);
    chain.tamper = response -> "{}";
    assertThat(callsAfter(300)).isPositive();

    assertThat(callsAfter(59)).isZero();
    assertThat(callsAfter(1)).isPositive();
  }

  @Test
  void pausesDoubleUpToEightSecondsWhileTheFirstReadingFails() {
    List<Duration> pauses = pausesOfAFailingStart(deadline());

    assertThat(pauses)
        .zipSatisfy(
            List.of(1000L, 2000L, 4000L, 8000L, 8000L, 8000L),
            (pause, longest) -> assertThat(pause.toMillis()).isBetween(longest / 2, longest));
  }

  @Test
  void pausesLeaveTimeForALastReading() {
    assertThat(pausesOfAFailingStart(Deadline.in(Duration.ofSeconds(6))))
        .allSatisfy(pause -> assertThat(pause).isLessThanOrEqualTo(Duration.ofSeconds(3)));
  }

  @Test
  void backOffEndsAtThirtySeconds() {
    start(3);

    for (int round = 0; round < 8; round++) {
      now += 30;
      nodes.noneAnswers();

      assertThat(callsAfter(0)).isPositive();
    }
  }

  @Test
  void failingCallsBackOffAndStillFindAChangedNode() {
    start(9);
    List<Integer> readings = new ArrayList<>();

    for (int second = 0; second < 300; second++) {
      if (second == 10) {
        register(5, STOPPED);
      }
      nodes.noneAnswers();
      readings.add(callsAfter(1));
    }

    assertThat(list()).hasSize(8);
    assertThat(readings).filteredOn(calls -> calls > 0).hasSizeLessThan(20);
    assertThat(readings).filteredOn(calls -> calls > 3).hasSizeLessThan(5);
  }

  @Test
  void answerEndsTheBackOff() {
    start(9);
    for (int round = 0; round < 4; round++) {
      nodes.noneAnswers();
      callsAfter(20);
    }

    nodes.answered();
    nodes.noneAnswers();

    assertThat(callsAfter(0)).isEqualTo(11);
  }

  /** Returns the first six pauses that a new client asks for while its provider fails. */
  private List<Duration> pausesOfAFailingStart(Deadline deadline) {
    chain.tamper = response -> "{}";
    List<Duration> asked = new ArrayList<>();
    Pauses recording =
        new Pauses(deadline) {
          @Override
          boolean await(Duration pause) {
            asked.add(pause);
            return asked.size() < 6;
          }
        };
    Registry registry = new Registry(chain.url(), FakeChain.CONTRACT);
    Nodes starting = new RegisteredNodes(registry, BigInteger.ONE, limit -> recording);

    assertThatThrownBy(() -> starting.now(deadline)).isInstanceOf(Unavailable.class);
    return asked;
  }

  private void start(int members) {
    for (int id = 1; id <= members; id++) {
      register(id, ACTIVE);
    }
    assertThat(list()).hasSize(members);
  }

  private void register(int id, int status) {
    chain.instance(id, "0x%040x".formatted(id), KEY, "https://node.example", true, status);
  }

  private int callsAfter(double seconds) {
    now += seconds;
    chain.calls.set(0);
    list();
    return chain.calls.get();
  }

  private List<Node> list() {
    return nodes.now(deadline());
  }

  private static Deadline deadline() {
    return Deadline.in(Duration.ofMinutes(4));
  }
}
