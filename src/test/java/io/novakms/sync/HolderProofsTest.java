package io.novakms.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.SyncMac;
import io.novakms.model.Scheduler;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Lie;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerClient;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerProof;
import io.novakms.peer.PeerServer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.UrlPolicy;
import io.novakms.secret.HolderChallenge;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.claim.EventLoop;
import io.novakms.tee.Envelope;
import io.novakms.tee.Envelopes;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.ManualTicker;
import io.novakms.testing.Members;
import io.novakms.testing.ReportedStatus;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestParts;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** When a member counts as a holder of the master secret, and how often it is challenged. */
class HolderProofsTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String OURS = "{\"bound\": {}, \"holder\": {\"protocol_number\": 2}}";

  private String stated = OURS;
  private String epoch = "1";
  private boolean isSilent;
  private boolean isRefusing;
  private int sent;
  private final MasterSecretHolder own = new MasterSecretHolder();
  private final VerifiedSecret secret = TestSecrets.serve(own, TestSecrets.secret(1));
  private final SyncMac mac = secret.syncMac();
  private final Tee tee = new KeystoreTee(TeeKeys.generate(CRYPTO), CRYPTO);
  private final ManualTicker ticker = new ManualTicker();
  private final EventLoop loop = new EventLoop();
  private final CompletableFuture<JsonNode> response = new CompletableFuture<>();

  @AutoClose("shutdownNow")
  private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();

  private final Scheduler scheduler = TestParts.scheduler(executor);

  @AutoClose
  private final PeerServer member = PeerServer.honest(TestSecrets.secret(1)).knowing(tee);

  @AutoClose
  private final PeerHttp http =
      TestParts.peerHttp(
          new KmsConfig.Peers(TIMEOUT, true, Optional.empty(), TIMEOUT, TIMEOUT),
          new UrlPolicy(false, true),
          scheduler);

  private final Peer peer = member.peer();
  private final Peer withAnotherKey =
      Members.peer(peer.wallet(), Members.KEY, member.url().toString());
  private final HolderProofs proofs =
      new HolderProofs(challenge(), tee::wallet, () -> Members.peers(peer), ticker);

  @Test
  void requestProvesItsSenderOnlyIfTheRegisteredKeySealedIt() {
    receiveFrom(withAnotherKey);
    assertThat(proofs.isProven(peer, mac)).isFalse();

    receiveFrom(peer);
    assertThat(proofs.isProven(peer, mac)).isTrue();
  }

  @Test
  void requestThatDoesNotBindItsQueryGetsNoStatement() {
    assertThat(receiveFrom(peer).has(HolderStatement.FIELD)).isFalse();
  }

  @Test
  void passedChallengeCountsForNoOtherKey() {
    assertPasses(peer, mac, true);

    assertThat(proofs.isProven(peer, mac)).isTrue();
    assertPasses(withAnotherKey, mac, false);
  }

  @Test
  void passedChallengeCountsForNoOtherSecret() {
    assertPasses(peer, mac, true);
    SyncMac next = TestSecrets.verified(2).syncMac();
    assertPasses(peer, next, false);

    TestSecrets.serve(own, TestSecrets.secret(2));
    assertPasses(peer, next, false);
  }

  @Test
  void pauseAfterAFailedChallengeDoublesUpToThirtySeconds() {
    member.lying(Lie.WRONG_SECRET);
    assertPasses(peer, mac, false);
    int challenges = 1;
    for (int seconds : new int[] {1, 2, 4, 8, 16, 30, 30}) {
      ticker.advance(Duration.ofSeconds(seconds).minusNanos(1));
      assertPasses(peer, mac, false);
      assertThat(member.asked()).hasSize(challenges);

      ticker.advance(Duration.ofNanos(1));
      assertPasses(peer, mac, false);
      assertThat(member.asked()).hasSize(++challenges);
    }
  }

  @Test
  void requestOutweighsAFailedChallenge() {
    member.lying(Lie.REFUSAL);
    assertPasses(peer, mac, false);

    receiveFrom(peer);

    assertPasses(peer, mac, true);
  }

  @Test
  void slowChallengeIsSharedInsteadOfRepeated() {
    CountDownLatch mayRun = new CountDownLatch(1);
    executor.submit(() -> mayRun.await(1, TimeUnit.MINUTES));
    CompletableFuture<Boolean> first = proofs.demand(peer, mac);
    ticker.advance(Duration.ofMinutes(1));
    CompletableFuture<Boolean> second = proofs.demand(peer, mac);

    mayRun.countDown();

    assertThat(first.thenCombine(second, Boolean::logicalAnd))
        .succeedsWithin(TIMEOUT)
        .isEqualTo(true);
    assertThat(member.asked()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void responseThatOutlastsItsDeadlineCountsOnlyFromAHolder(boolean isHolder) {
    if (!isHolder) {
      member.lying(Lie.WRONG_SECRET);
    }
    CompletableFuture<JsonNode> counted = askThroughProvenTransport();
    loop.pass(TIMEOUT.multipliedBy(2));

    response.complete(JsonNodeFactory.instance.objectNode());

    assertThat(counted.handle((json, failure) -> failure == null))
        .succeedsWithin(TIMEOUT)
        .isEqualTo(isHolder);
  }

  @Test
  void challengeThatHangsFailsTheRequestAfterItsDeadline() {
    executor.submit(() -> new CountDownLatch(1).await(1, TimeUnit.MINUTES));
    response.complete(JsonNodeFactory.instance.objectNode());
    CompletableFuture<JsonNode> counted = askThroughProvenTransport();

    loop.pass(TIMEOUT.plusMillis(1));

    assertThatThrownBy(() -> counted.getNow(null)).hasMessageContaining("before the deadline");
  }

  @Test
  void outdatedMemberGetsOnlyTheQuestionThatFindsItsUpgrade() {
    ProvenTransport transport = scripted();
    stated = "{\"bound\": {}}";
    ObjectNode request = JsonNodeFactory.instance.objectNode();

    for (int i = 0; i < 2; i++) {
      assertThat(transport.sync(peer, request, Optional.of(mac), TIMEOUT))
          .failsWithin(TIMEOUT)
          .withThrowableThat()
          .withMessageContaining("upgrade it to 2.0.0");
    }
    assertThat(sent).isOne();

    stated = OURS;
    transport.status(peer).join();
    assertThat(transport.kind(peer)).isEqualTo(PeerKind.OURS);
  }

  @Test
  void memberIsAskedForItsKindOnceInEachOfItsEpochs() {
    ProvenTransport transport = scripted();
    transport.status(peer).join();
    transport.status(peer).join();
    assertThat(sent).isOne();

    epoch = "2";
    transport.status(peer).join();

    assertThat(sent).isEqualTo(2);
  }

  @Test
  void numberOfAMemberThatHasRestartedOrIsSilentStartsNoFeature() {
    ProvenTransport transport = scripted();
    PeerSet members = Members.peers(peer);
    transport.status(peer).join();

    isSilent = true;
    assertThat(transport.status(peer)).failsWithin(TIMEOUT);
    assertThat(proofs.kinds().haveAllStated(members, 2)).as("silent").isFalse();

    isSilent = false;
    epoch = "2";
    isRefusing = true;
    transport.status(peer).join();
    assertThat(proofs.kinds().haveAllStated(members, 2)).as("restarted").isFalse();

    isRefusing = false;
    transport.status(peer).join();
    assertThat(proofs.kinds().haveAllStated(members, 2)).isTrue();
  }

  /** Returns a transport to a proven member that responds with {@link #stated}. */
  private ProvenTransport scripted() {
    receiveFrom(peer);
    ScriptedPeers client =
        new ScriptedPeers(
            to ->
                isSilent
                    ? CompletableFuture.failedFuture(
                        new PeerException(PeerException.Fault.TIMED_OUT, "silent"))
                    : CompletableFuture.completedFuture(
                        ReportedStatus.serving(true).epoch(epoch).status()),
            (to, body, key, time) -> {
              sent++;
              return isRefusing
                  ? CompletableFuture.failedFuture(
                      new PeerException(PeerException.Fault.UNTRUSTED, "refused"))
                  : CompletableFuture.completedFuture(StrictJson.object(stated));
            });
    return new ProvenTransport(client, proofs, tee::wallet, loop, TIMEOUT);
  }

  private CompletableFuture<JsonNode> askThroughProvenTransport() {
    ScriptedPeers client = ScriptedPeers.answering((to, body, key, time) -> response);
    return new ProvenTransport(client, proofs, tee::wallet, loop, TIMEOUT)
        .sync(peer, JsonNodeFactory.instance.objectNode(), Optional.of(mac), TIMEOUT);
  }

  private void assertPasses(Peer challenged, SyncMac key, boolean expected) {
    assertThat(proofs.demand(challenged, key)).succeedsWithin(TIMEOUT).isEqualTo(expected);
  }

  private ObjectNode receiveFrom(Peer sender) {
    ObjectNode empty = JsonNodeFactory.instance.objectNode();
    ObjectNode envelope = empty.objectNode().put(Envelope.SENDER, sender.publicKey().hex());
    return proofs
        .around(request -> empty.objectNode(), held -> new HolderStatement.State(true, true))
        .answer(
            new SyncRequest(
                secret, sender.wallet(), "proof", envelope, empty, Optional.empty(), bytes -> {}));
  }

  private HolderChallenge challenge() {
    PeerClient client =
        new PeerClient(
            http,
            new PeerProof(tee, CRYPTO, Clock.systemUTC()),
            new Envelopes(tee, new ReplayGuard(CRYPTO, 1000)),
            new PeerClient.Limits(TIMEOUT, 100_000, TIMEOUT),
            scheduler,
            System::nanoTime,
            TestParts.peerClocks(Clock.systemUTC(), System::nanoTime));
    return new HolderChallenge(
        client, own, new SecretSealing(CRYPTO), TestHandovers.off(), scheduler, TIMEOUT);
  }
}
