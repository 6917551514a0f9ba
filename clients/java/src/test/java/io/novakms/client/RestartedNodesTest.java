package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.Unavailable;
import java.io.IOException;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restarted node refuses requests for its former keys, which must not look like a revocation. */
class RestartedNodesTest {
  private static final byte[] ONE = {1};

  private final InstanceKeys keys = TestKeys.random();
  @AutoClose private final FakeChain chain = new FakeChain();
  @AutoClose private final FakeNode former = new FakeNode(keys.teePubkey());
  @AutoClose private final FakeNode restarted = new FakeNode(keys.teePubkey());
  private volatile double now;
  private final Nodes nodes =
      new RegisteredNodes(
              new Registry(chain.url(), FakeChain.CONTRACT),
              BigInteger.ONE,
              FewRounds::new,
              () -> now)
          .withOlderOnes();
  private final NovaKms kms =
      new ClusterKms(
          new Cluster(nodes, keys, new Http(HttpClient.newHttpClient()), FewRounds::new, () -> 0),
          Duration.ofMinutes(2));

  RestartedNodesTest() throws IOException {
    register(former);
    derive();
  }

  @ParameterizedTest
  @ValueSource(ints = {503, 403})
  void nodeThatReturnsFromAnOutageWithNewKeysIsFoundAtOnce(int before) {
    failWith(before);
    now += 30;
    failWith(503);

    restart();

    assertThat(derive()).isEqualTo(ONE);
  }

  @Test
  void successEndsTheBackOffOfRefusals() {
    failWith(403);
    former.errorStatus = 0;
    derive();

    restart();

    assertThat(derive()).isEqualTo(ONE);
  }

  @Test
  void refusalsAmongOtherFailuresKeepTheBackOff() {
    List<Integer> readings =
        new ArrayList<>(Stream.of(503, 403, 403, 503, 403).map(this::failWith).toList());
    now += 30;
    readings.add(failWith(403));

    assertThat(readings).containsExactly(3, 3, 0, 0, 0, 1);
  }

  @Test
  void refusedCallWaitsForAReadingInProgress() throws Exception {
    restart();
    CompletableFuture<Void> isReading = new CompletableFuture<>();
    CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    chain.tamper =
        response -> {
          isReading.complete(null);
          mayEnd.join();
          return response;
        };
    FutureTask<byte[]> first = new FutureTask<>(this::derive);
    FutureTask<byte[]> second = new FutureTask<>(this::derive);
    Thread caller = new Thread(second);

    try {
      new Thread(first).start();
      isReading.get(1, TimeUnit.MINUTES);
      caller.start();
      Deadline limit = Deadline.in(Duration.ofMinutes(1));
      while (caller.isAlive() && !waitsForTheRegistry(caller) && !limit.hasPassed()) {
        caller.join(10);
      }
    } finally {
      mayEnd.complete(null);
    }

    assertThat(first.get(1, TimeUnit.MINUTES)).isEqualTo(ONE);
    assertThat(second.get(1, TimeUnit.MINUTES)).isEqualTo(ONE);
  }

  private static boolean waitsForTheRegistry(Thread thread) {
    return Stream.of(thread.getStackTrace())
            .anyMatch(frame -> frame.getClassName().equals(RegisteredNodes.class.getName()))
        && thread.getState() == Thread.State.TIMED_WAITING;
  }

  /** Makes one call that fails, and returns how many calls the provider got for it. */
  private int failWith(int status) {
    former.errorStatus = status;
    chain.calls.set(0);
    assertThatThrownBy(this::derive)
        .isInstanceOf(status == 403 ? Refused.class : Unavailable.class);
    return chain.calls.get();
  }

  private void restart() {
    former.errorStatus = 403;
    register(restarted);
  }

  private void register(FakeNode node) {
    node.answer = request -> Json.object().put("path", "p").put("key", "AQ==");
    chain.instance(1, node.keys, node.node().url().toString(), true, 0);
  }

  private byte[] derive() {
    return kms.derive("p", "", 1);
  }
}
