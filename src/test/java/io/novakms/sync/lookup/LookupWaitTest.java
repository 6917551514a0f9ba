package io.novakms.sync.lookup;

import static io.novakms.sync.Replica.APP;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.message.LookupResponse;
import io.novakms.message.RecordKey;
import io.novakms.model.KmsException;
import io.novakms.peer.PeerTransport;
import io.novakms.secret.TestSecrets;
import io.novakms.sync.ClaimedKeys;
import io.novakms.sync.FakeNetwork;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.testing.InstantTimeouts;
import io.novakms.testing.ScriptedPeers;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** What a read does while it waits for other members: each wait is a step that the test takes. */
class LookupWaitTest {
  private static final Duration TIMEOUT = Duration.ofMillis(100);

  private final TestCluster cluster = TestCluster.immediate(3);
  private final Replica a = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final Replica c = cluster.get(2);
  private final List<String> ended = new ArrayList<>();
  private final List<Integer> asked = new ArrayList<>();
  private InstantTimeouts.Step wait = () -> {};
  private AbsentReads reads;

  @BeforeEach
  void membersCompareWithEachOther() {
    cluster.pass(Replica.INTERVAL);
    reads = reads((ClaimedKeys) a.graph.claims(), network());
  }

  @Test
  void nothingIsWaitedForWhereAllMembersAnswerOrFailAtOnce() {
    wait = () -> ended.add("a wait");
    assertThat(reads.findAll(Replica.SECRET, APP, List.of("never")).get(0).get()).isEmpty();
    b.up = false;
    c.up = false;
    assertUndecided("never");

    assertThat(ended).containsExactly("ABSENT 0", "UNDECIDED 0");
    assertThat(asked).as("no one after a majority has answered").containsExactly(1, 1, 1);
    assertThat(reads.undecided()).isOne();
  }

  @Test
  void timeThatAnAnswerTakesIsReported() {
    b.onAnswer = () -> cluster.time.advance(Duration.ofMillis(3));

    assertThat(reads.findAll(Replica.SECRET, APP, List.of("never")).get(0).get()).isEmpty();

    assertThat(ended).containsExactly("ABSENT 3");
  }

  @Test
  void whatIsAskedWhileAMemberAnswersGoesToItTogether() {
    c.up = false;
    b.onAnswer =
        () -> {
          b.onAnswer = () -> {};
          assertUndecided("second");
          assertUndecided("third");
        };

    assertThat(reads.findAll(Replica.SECRET, APP, List.of("first")).get(0).get()).isEmpty();

    assertThat(keysAskedOf(b)).containsExactly(List.of("first"), List.of("second", "third"));
  }

  @Test
  void aThreadThatIsInterruptedStaysSo() {
    cluster.network.setFrom(FakeNetwork.Weather.HANG, a);
    wait =
        () -> {
          throw new InterruptedException();
        };

    assertUndecided("never");

    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void aReadUnderAFormerSecretSaysThatTheNodeHasAnother() {
    a.store.switchTo(TestSecrets.verified(2).hash());

    assertRefusedAs(
            KmsException.Kind.UNAVAILABLE,
            () -> reads.findAll(Replica.SECRET, APP, List.of("never")).get(0).get())
        .isNotInstanceOf(UndecidedException.class);
  }

  @Test
  void lookupOutlastsItsTimeOutWhileItsValueTravels() {
    cluster.network.setFrom(FakeNetwork.Weather.DELAY, a);
    cluster.network.longTransfers = ScriptedPeers.transferOf(new RecordKey(APP, "never"));
    long begun = cluster.time.millis();
    wait =
        () -> {
          cluster.time.advance(TIMEOUT);
          if (cluster.time.millis() - begun == 3 * TIMEOUT.toMillis()) {
            cluster.deliver();
          }
        };

    assertThat(reads.findAll(Replica.SECRET, APP, List.of("never")).get(0).get()).isEmpty();

    assertThat(ended).containsExactly("ABSENT 300");
  }

  @Test
  void keysWithOpenProposalsShareABoundOnTheirTime() {
    var found =
        reads(slowClaims(true), network()).findAll(Replica.SECRET, APP, List.of("a", "b", "c"));

    assertThat(found.get(1).get()).isEmpty();
    assertThatExceptionOfType(UndecidedException.class).isThrownBy(found.get(2)::get);
    assertThat(asked).as("plain lookups").isEmpty();
  }

  @Test
  void keyWithAnOpenProposalAtTheMembersIsReadByAClaim() {
    PeerTransport claiming =
        ScriptedPeers.answering(
            (peer, request, mac, time) ->
                network()
                    .sync(peer, request, mac, time)
                    .whenComplete((json, failure) -> LookupResponse.claim((ObjectNode) json)));

    var found = reads(slowClaims(false), claiming).findAll(Replica.SECRET, APP, List.of("k"));

    assertThat(found.get(0).get()).isEmpty();
    assertThat(ended).as("the outcomes of plain lookups").isEmpty();
  }

  /** Returns claims whose reads find no value, and take longer than the time-out. */
  private ClaimedKeys slowClaims(boolean areOpenHere) {
    InvocationHandler claims =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "isOpen" -> areOpenHere;
              case "read" -> {
                cluster.time.advance(TIMEOUT.plusMillis(1));
                yield Optional.empty();
              }
              default -> "";
            };
    return (ClaimedKeys)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {ClaimedKeys.class}, claims);
  }

  private PeerTransport network() {
    return cluster.network.from(a.wallet);
  }

  private AbsentReads reads(ClaimedKeys claimed, PeerTransport transport) {
    return new AbsentReads(
        a.context(new InstantTimeouts(() -> wait.run()), transport),
        a.store,
        a.graph.peers()::current,
        a.graph.replication().legacy,
        a.graph.replication().intake,
        claimed,
        TIMEOUT,
        new LookupListener() {
          @Override
          public void ended(Result result, Duration waited) {
            ended.add(result + " " + waited.toMillis());
          }

          @Override
          public void asked(int keys) {
            asked.add(keys);
          }
        });
  }

  private String assertUndecided(String key) {
    UndecidedException why =
        assertThatExceptionOfType(UndecidedException.class)
            .isThrownBy(() -> reads.findAll(Replica.SECRET, APP, List.of(key)).get(0).get())
            .actual();
    assertThat(why.retryAfter()).isEqualTo(Duration.ofSeconds(1));
    return why.getMessage();
  }

  private List<List<String>> keysAskedOf(Replica member) {
    return cluster.network.sentTo(member).stream()
        .filter(sent -> sent.type().equals("lookup"))
        .map(sent -> sent.body().findValuesAsString("key"))
        .toList();
  }
}
