package io.novakms.secret;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.attestation.OriginRecord;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.handover.OriginRecords;
import io.novakms.message.OriginRequest;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestEnclave;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestOrigins;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** How a node gets the origin records that did not come with the secret. */
class OriginExchangeTest {
  private static final AttestationAuthority NITRO = AttestationAuthority.create();
  private static final EnclaveImage IMAGE = EnclaveImage.named("image");
  private static final Peer PEER =
      Members.peer(
          Members.wallet(2),
          TeeKeys.generate(CryptoProviders.available()).envelopeKeys().publicKey(),
          "https://kms-2.example");

  private final ManualTime time = new ManualTime();
  private final VerifiedSecret secret = TestSecrets.verified(3);
  private final TestEnclave tee = enclave();
  private final OriginRecords own = TestHandovers.of("require", NITRO, tee).origins();
  private final OriginRecords peers = TestHandovers.of("require", NITRO, enclave()).origins();

  private int requests;
  private final OriginExchange exchange =
      new OriginExchange(
          own,
          ScriptedPeers.answering((peer, body, mac, deadline) -> respond()),
          wallet -> Optional.of(probe()),
          Duration.ofSeconds(5),
          TestParts.scheduler(Runnable::run),
          time);

  @Test
  void memberIsAskedOnceAMinuteUntilTheRecordsAreComplete() {
    tick();
    peers.generatedHere(secret.secret());
    tick();
    assertThat(own.find(secret.hash())).isEmpty();

    time.advance(OriginExchange.PAUSE);
    tick();
    time.advance(OriginExchange.PAUSE);
    tick();

    assertThat(own.find(secret.hash())).isPresent().isEqualTo(peers.find(secret.hash()));
    assertThat(requests).isEqualTo(2);
  }

  @Test
  void recordIsSignedLaterIfTheTeeGaveNoDocument() {
    tee.fails = true;
    own.generatedHere(secret.secret());
    assertThat(own.find(secret.hash())).isEmpty();

    tee.fails = false;
    tick();

    assertThat(own.find(secret.hash())).isPresent();
    assertThat(own.hasPending()).isFalse();
  }

  @Test
  void invalidRecordDoesNotTakeThePlaceOfTheValidOne() {
    peers.generatedHere(secret.secret());
    OriginRecord valid = peers.find(secret.hash()).orElseThrow();
    OriginRecord foreign =
        TestOrigins.record(AttestationAuthority.create(), IMAGE, valid.statement());

    own.learn(secret.secret(), List.of(foreign, valid));

    assertThat(own.find(secret.hash())).contains(valid);
  }

  private void tick() {
    exchange.tick(secret, Members.peers(PEER));
  }

  private CompletableFuture<JsonNode> respond() {
    requests++;
    return CompletableFuture.completedFuture(OriginRequest.response(peers.of(secret.secret())));
  }

  private Probe probe() {
    ObjectNode status = JsonNodeFactory.instance.objectNode();

    status.withObject("/node/attestation").put("measurement", IMAGE.measurement().toString());
    return new Probe(
        OptionalInt.of(200),
        Duration.ZERO,
        time.instant(),
        Optional.of(PeerStatus.of(status)),
        Optional.empty());
  }

  private static TestEnclave enclave() {
    return new TestEnclave(TeeKeys.generate(CryptoProviders.available()), NITRO, IMAGE);
  }
}
