package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.RepeatableCrypto;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerClient;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerProof;
import io.novakms.peer.Transfers;
import io.novakms.sync.MemberWait;
import io.novakms.sync.SyncContext;
import io.novakms.tee.Envelopes;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Members;
import io.novakms.testing.TestParts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** How long a node waits for a peer that sends its response at a given rate, in virtual time. */
class TransferLimitsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration REQUEST_TIME = Duration.ofSeconds(10);
  private static final Duration WRITE_TIME = Duration.ofSeconds(3);

  private final Chance chance = new Chance(1);
  private final Timeline timeline = new Timeline(chance.of("order"), new Trace(null));
  private final Process process = new Process("node-1", timeline, chance.of("threads"), 0);
  private final MachineClock clock = new MachineClock(timeline, 0);

  @AfterEach
  void stop() {
    process.kill();
    timeline.close();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a silent peer gets the time limit, 0, 0, 10",
    "a trickle earns nothing, 1000, 999, 10",
    "half the minimum rate ends soon, 8192, 999, 16",
    "a stall keeps only what was earned, 32768, 11, 30",
    "an endless response meets the total bound, 20000, 999, 110"
  })
  void exchangeEndsWhenItsEarnedTimeIsUsed(
      String name, int bytesPerSecond, int sendingSeconds, int expectedSeconds) {
    CompletableFuture<JsonNode> exchange = ask(client(bytesPerSecond, sendingSeconds));

    timeline.run(Duration.ofSeconds(expectedSeconds - 2));
    assertThat(exchange).isNotDone();
    timeline.run(Duration.ofSeconds(3));

    assertThat(exchange).isCompletedExceptionally();
  }

  @Test
  void waitForMembersHasATotalBoundWhileTransfersContinue() {
    PeerClient client = client(100_000, 999);
    MemberWait wait = waitForLargeValue(client);
    timeline.run(SECOND);
    ask(client);

    timeline.run(Transfers.MAX_EXTENSION);
    assertThat(wait.left(WRITE_TIME)).isPositive();
    timeline.run(WRITE_TIME);

    assertThat(client.longTransfers()).hasSize(1);
    assertThat(wait.left(WRITE_TIME)).isNegative();
  }

  @ParameterizedTest
  @CsvSource({"2, key, true", "2, other, false", "3, key, false"})
  void transferExtendsOnlyTheWaitsForItsOwnKey(int app, String key, boolean isExtended) {
    PeerClient client = client(100_000, 999);
    Set<RecordKey> keys = Set.of(new RecordKey(AppId.of(app), key));
    MemberWait wait = new MemberWait(context(client), keys, () -> 0);
    ask(client);

    timeline.run(WRITE_TIME.plus(SECOND));

    assertThat(wait.left(WRITE_TIME).isNegative()).isNotEqualTo(isExtended);
  }

  @Test
  void shortOrAbandonedExchangesExtendNoWait() {
    PeerClient slow = client(1_000, 999);
    PeerClient abandoning = client(100_000, 999);
    List<MemberWait> waits = List.of(waitForLargeValue(slow), waitForLargeValue(abandoning));
    ask(slow);
    CompletableFuture<JsonNode> exchange = ask(abandoning);
    timeline.run(WRITE_TIME);

    exchange.cancel(true);
    timeline.run(SECOND);

    assertThat(waits).allMatch(wait -> wait.left(WRITE_TIME).isNegative());
  }

  private MemberWait waitForLargeValue(PeerClient client) {
    return new MemberWait(context(client), Set.of(), () -> Transfers.BULK_BYTES + 1);
  }

  private SyncContext context(PeerClient client) {
    return new SyncContext(
        () -> Members.wallet(1), client, null, REQUEST_TIME, process, clock, null);
  }

  private static CompletableFuture<JsonNode> ask(PeerClient client) {
    Peer peer = Members.peer(Members.wallet(2), Members.KEY, "https://node-2.example");
    ObjectNode push = JsonNodeFactory.instance.objectNode();
    push.putObject("data").putArray("2").addObject().put("key", "key");
    return client.sync(peer, push, Optional.empty(), REQUEST_TIME);
  }

  private PeerClient client(int bytesPerSecond, int seconds) {
    CryptoProviders crypto = RepeatableCrypto.of(chance.secure());
    SimulatedTee tee = new SimulatedTee(TeeKeys.generate(crypto), crypto);
    return new PeerClient(
        new UnfinishedResponses(process, bytesPerSecond, seconds),
        new PeerProof(tee, crypto, clock),
        new Envelopes(tee, new ReplayGuard(crypto, 64)),
        new PeerClient.Limits(REQUEST_TIME, 1 << 30, REQUEST_TIME),
        process,
        clock,
        TestParts.peerClocks(clock, clock));
  }

  /** Gives a nonce at once, and then sends bytes for some seconds without ever finishing. */
  private record UnfinishedResponses(Process process, int bytesPerSecond, int seconds)
      implements PeerHttp {
    @Override
    public CompletableFuture<PeerHttp.Answer> send(
        PeerHttp.Request request, Duration time, ToIntFunction<PeerHttp.Head> limit) {
      byte[] nonce = "{\"nonce\":\"AAAAAAAAAAAAAAAAAAAAAA==\"}".getBytes(StandardCharsets.UTF_8);
      return CompletableFuture.completedFuture(
          new PeerHttp.Answer(new PeerHttp.Head(200, Map.of()), nonce));
    }

    @Override
    public CompletableFuture<PeerHttp.Answer> send(
        PeerHttp.Request request,
        Duration time,
        ToIntFunction<PeerHttp.Head> limit,
        LongConsumer moved) {
      for (int second = 0; second < seconds; second++) {
        process.after(
            Duration.ofSeconds(second).plusMillis(100), () -> moved.accept(bytesPerSecond));
      }
      return new CompletableFuture<>();
    }

    @Override
    public void close() {
      // Nothing is open.
    }
  }
}
