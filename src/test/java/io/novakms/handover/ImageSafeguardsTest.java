package io.novakms.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.handover.Handovers.Terms;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.AuditLines;
import io.novakms.testing.ForwardingTee;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestEnclave;
import io.novakms.testing.TestHandovers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How a node learns its own image, and how that and its settings decide about a peer's. */
class ImageSafeguardsTest {
  private static final AttestationAuthority NITRO = AttestationAuthority.create();
  private static final EnclaveImage OWN = EnclaveImage.named("own");
  private static final EnclaveImage OTHER = EnclaveImage.named("other");
  private static final String LISTED = OTHER.measurement().toString();
  private static final TeeKeys KEYS = TeeKeys.generate(CryptoProviders.available());
  private static final Terms ANSWER =
      new Terms(
          HandoverRole.ANSWER, KEYS.walletKey().wallet(), ScriptedPeers.SIGNATURE, Members.KEY);
  private static final Optional<HandoverProof> PROOF = proofOfOther(ANSWER.signature());

  private final TestEnclave tee = new TestEnclave(KEYS, NITRO, OWN);

  @Test
  void unsignedImageIsNotAllowedBecauseNoSignerIsSet() {
    Handovers node = TestHandovers.of("observe", NITRO, tee, "KMS_PEER_SIGNER", "");
    node.learnOwnImage();

    assertThat(node.judge(ANSWER, PROOF).verdict()).isEqualTo(Verdict.NOT_ALLOWED);
  }

  @Test
  void unsignedPredecessorSuppliesTheSecret() {
    assertThat(listing("KMS_PEER_PREDECESSORS").judge(ANSWER, PROOF).verdict())
        .isEqualTo(Verdict.ALLOWED);
  }

  @Test
  void unsignedKeyIsNotAcceptedWhileTheImageCouldBeTheNodesOwn() {
    Handovers node = listing("KMS_PEER_MEASUREMENTS");
    Optional<HandoverProof> unsigned = withKeySignature(Optional.empty());
    assertThat(node.judge(ANSWER, unsigned).verdict()).isEqualTo(Verdict.UNKNOWN);

    node.learnOwnImage();
    assertThat(node.judge(ANSWER, unsigned).verdict()).isEqualTo(Verdict.ALLOWED);
  }

  @Test
  void keySignatureOfAnEarlierHandoverIsInvalid() {
    Handovers node = listing("KMS_PEER_MEASUREMENTS");
    Optional<String> earlier = proofOfOther("0x01").flatMap(HandoverProof::keySignature);

    assertThat(node.judge(ANSWER, withKeySignature(earlier)).verdict()).isEqualTo(Verdict.INVALID);
    assertThat(node.judge(ANSWER, PROOF).verdict()).isEqualTo(Verdict.ALLOWED);
  }

  @Test
  void eachJudgementIsAuditedWithItsOutcome() {
    Handovers node = listing("KMS_PEER_MEASUREMENTS");
    AuditLines audit = new AuditLines();
    try {
      node.judge(ANSWER, PROOF);
      node.judge(ANSWER, Optional.empty());
    } finally {
      audit.close();
    }

    assertThat(audit.events())
        .extracting(event -> event.path("outcome").asText())
        .containsExactly("ok", "refused");
  }

  @Test
  void documentWithAnotherNonceDoesNotDefineTheOwnImage() {
    Tee replaying =
        new ForwardingTee(tee) {
          @Override
          public Optional<byte[]> attest(byte[] nonce, TeePublicKey key) {
            return super.attest(new byte[] {1}, key);
          }
        };
    Handovers node = TestHandovers.of("require", NITRO, replaying);

    node.learnOwnImage();

    assertThat(node.snapshot().image()).isEmpty();
    assertThat(node.snapshot().problem())
        .get()
        .asString()
        .contains("not the one that was asked for");
  }

  @Test
  void laterDocumentDoesNotChangeTheOwnImage() {
    Iterator<Tee> enclaves = List.<Tee>of(tee, new TestEnclave(KEYS, NITRO, OTHER)).iterator();
    Tee changing =
        new ForwardingTee(tee) {
          @Override
          public Optional<byte[]> attest(byte[] nonce, TeePublicKey key) {
            return enclaves.next().attest(nonce, key);
          }
        };
    Handovers node = TestHandovers.of("require", NITRO, changing);
    node.learnOwnImage();

    node.prove(HandoverRole.REQUEST, ANSWER.signature(), Members.KEY);

    assertThat(node.judge(ANSWER, PROOF).verdict()).isEqualTo(Verdict.NOT_ALLOWED);
  }

  @Test
  void teeIsAskedOnceAMinuteUntilTheOwnImageIsKnown() {
    Handovers node = TestHandovers.of("require", NITRO, tee);
    ManualTime time = new ManualTime();
    List<Runnable> attempts = new ArrayList<>();

    node.learnSoon(attempts::add, time);
    time.advance(Duration.ofSeconds(60));
    node.learnSoon(attempts::add, time);
    assertThat(attempts).hasSize(1);

    time.advance(Duration.ofSeconds(1));
    node.learnSoon(Runnable::run, time);
    assertThat(node.snapshot().image()).contains(OWN.measurement());
    time.advance(Duration.ofHours(1));
    node.learnSoon(attempts::add, time);
    assertThat(attempts).hasSize(1);
  }

  private Handovers listing(String setting) {
    return TestHandovers.of("require", NITRO, tee, setting, LISTED);
  }

  private static Optional<HandoverProof> withKeySignature(Optional<String> signature) {
    return PROOF.map(proof -> new HandoverProof(proof.document(), signature));
  }

  private static Optional<HandoverProof> proofOfOther(String requestSignature) {
    return TestHandovers.of("require", NITRO, new TestEnclave(KEYS, NITRO, OTHER))
        .prove(HandoverRole.ANSWER, requestSignature, Members.KEY);
  }
}
