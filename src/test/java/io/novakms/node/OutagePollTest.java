package io.novakms.node;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.SyncMac;
import io.novakms.message.OutageReport;
import io.novakms.model.KmsException.Kind;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerStatus;
import io.novakms.registry.RecentCallers;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.claim.EventLoop;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Members;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import io.novakms.testing.TestTransport;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class OutagePollTest implements TestTransport {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final OutageReport FAILING =
      new OutageReport(
          true,
          Duration.ofSeconds(20),
          new OutageReport.Findings(
              "a", "b", Duration.ofSeconds(19), Optional.of(Duration.ofSeconds(3))));

  private CompletableFuture<PeerStatus> status = status(true, "");
  private Function<JsonNode, JsonNode> member = FAILING::answering;
  private PeerKind kind = PeerKind.OURS;

  @Test
  void reportIsTheMembersVote() {
    assertThat(vote()).isEqualTo(new OutageVote.Reported(FAILING));
  }

  @Test
  void responseToAnotherQuestionIsNoVote() {
    member = request -> FAILING.answering(OutageReport.request("earlier"));

    assertThat(vote()).isEqualTo(new OutageVote.Silent());
  }

  @Test
  void gateClosesOnceTheMembersReportsAreReplayed() {
    EventLoop loop = new EventLoop();
    KmsConfig config = TestSettings.with(Map.of("KMS_CHAIN_GRACE_SECONDS", "3600"));
    Duration lease = config.tick().lease();
    TestNode node = new TestNode(config, loop.time, loop.time, Runnable::run);
    Gate gate = node.heart.gate();
    RecentCallers callers = node.apps.recent();
    ChainReads reads =
        new ChainReads(new ChainReads.Parts(() -> "a", callers, () -> {}), lease, loop.time);
    OutagePoll poll = new OutagePoll(this, lease, new SecureRandom());
    ChainGrace grace =
        new ChainGrace(
            new ChainGrace.Parts(gate, reads, poll, callers, () -> {}), config, loop, loop.time);
    OutageReport outage = new OutageReport(true, Duration.ofDays(1), FAILING.findings());
    List<JsonNode> questions = new ArrayList<>();
    member =
        request -> {
          questions.add(request);
          return outage.answering(request);
        };
    grace.chainRead(Members.peers(Members.peer(Members.wallet(2), Members.KEY, "https://peer")));
    node.heart.open();
    grace.tickBegins();
    loop.pass(lease.multipliedBy(3));
    try (GatePermit permit = gate.enter()) {
      assertThat(permit.isInGrace()).isTrue();
    }

    member = request -> outage.answering(questions.get(0));
    loop.pass(lease.multipliedBy(2));

    assertRefusedAs(Kind.UNAVAILABLE, gate::enter);
  }

  @Test
  void memberIsAskedAlthoughOthersHaveUsedUpTheRateLimitOfItsStatus() {
    status = CompletableFuture.failedFuture(PeerException.refused(429, "rate_limited"));

    assertThat(vote()).isEqualTo(new OutageVote.Reported(FAILING));
  }

  @ParameterizedTest
  @CsvSource({
    "true, '', 403, true",
    "true, '', 503, false",
    "false, not_registered, 503, true",
    "false, secret_unavailable, 503, true",
    "false, chain_unreachable, 503, false",
    "false, starting, 503, false"
  })
  void memberThatRefusesTheQuestionObjectsOnlyIfItHasReadTheChain(
      boolean serves, String reason, int refusal, boolean reads) {
    status = status(serves, reason);
    member =
        request -> {
          throw PeerException.refused(refusal, "");
        };

    assertThat(vote()).isEqualTo(reads ? new OutageVote.Reads() : new OutageVote.Silent());
  }

  @Test
  void nativeMemberThatServesObjectsAlthoughItHasNotProvedItsKind() {
    kind = PeerKind.UNKNOWN;
    member =
        request -> {
          throw PeerException.refused(400, "");
        };

    assertThat(vote()).isEqualTo(new OutageVote.Reads());
  }

  private OutageVote vote() {
    Peer peer =
        Members.peer(
            Members.wallet(2), TeeKeys.generate(CRYPTO).envelopeKeys().publicKey(), "https://peer");
    return new OutagePoll(this, Duration.ofSeconds(10), new SecureRandom())
        .ask(peer, VerifiedSecret.throwawayForWarmUp(CRYPTO))
        .join();
  }

  private static CompletableFuture<PeerStatus> status(boolean serves, String reason) {
    ObjectNode json = StrictJson.object("{\"node\": {\"protocol\": [\"chain_grace\"]}}");
    json.withObjectProperty("node").put("service_available", serves).put("reason", reason);
    return CompletableFuture.completedFuture(PeerStatus.of(json));
  }

  @Override
  public PeerKind kind(Peer peer) {
    return kind;
  }

  @Override
  public CompletableFuture<PeerStatus> status(Peer peer) {
    return status;
  }

  @Override
  public CompletableFuture<JsonNode> sync(
      Peer peer, ObjectNode body, Optional<SyncMac> mac, Duration deadline) {
    return CompletableFuture.<JsonNode>completedFuture(body).thenApply(member);
  }

  @Override
  public CompletableFuture<JsonNode> syncProven(
      Peer peer, Function<String, ObjectNode> body, Duration deadline) {
    throw new UnsupportedOperationException("a poll sends no such request");
  }
}
