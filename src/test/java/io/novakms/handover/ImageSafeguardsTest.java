package io.novakms.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.handover.Handovers.Terms;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.AuditLines;
import io.novakms.testing.ForwardingTee;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestEnclave;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestSettings;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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
  private static final Optional<HandoverProof> PROOF =
      proofOfOther(ANSWER.side(), ANSWER.signature());

  private final TestEnclave tee = new TestEnclave(KEYS, NITRO, OWN);

  @Test
  void unsignedImageIsNotAllowedBecauseNoSignerIsSet() {
    Handovers node = TestHandovers.of("observe", NITRO, tee, "KMS_PEER_SIGNER", "");
    node.learnOwnImage();

    assertThat(node.judge(ANSWER, PROOF).verdict()).isEqualTo(Verdict.NOT_ALLOWED);
  }

  @Test
  void keySignatureOfAnEarlierHandoverIsInvalid() {
    Handovers node = listingOther();
    Optional<String> earlier =
        proofOfOther(ANSWER.side(), "0x01").flatMap(HandoverProof::keySignature);

    assertThat(node.judge(ANSWER, withKeySignature(earlier)).verdict()).isEqualTo(Verdict.INVALID);
    assertThat(node.judge(ANSWER, PROOF).verdict()).isEqualTo(Verdict.ALLOWED);
  }

  @Test
  void eachJudgementIsAuditedWithItsOutcome() {
    Handovers node = listingOther();
    AuditLines audit = new AuditLines();
    try {
      node.judge(ANSWER, PROOF);
      node.judge(ANSWER, Optional.empty());
    } finally {
      audit.close();
    }

    assertThat(audit.events())
        .extracting(event -> event.path("outcome").asString())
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

  @ParameterizedTest
  @ValueSource(strings = {"IN_ENCLAVE", "KMS_PEER_MEASUREMENTS", "KMS_PEER_SIGNER"})
  void eachOfTheseSettingsAloneHasPeersJudged(String setting) {
    Map<String, String> values =
        Map.of(
            "IN_ENCLAVE",
            "true",
            "KMS_PEER_MEASUREMENTS",
            LISTED,
            "KMS_PEER_SIGNER",
            "5e".repeat(48));
    KmsConfig config = TestSettings.with(Map.of(setting, values.get(setting)));

    assertThat(TestHandovers.of(config, tee, Clock.systemUTC()).isOn()).isTrue();
    assertThat(TestHandovers.off().isOn()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "require, signed, true",
    "require, own, false",
    "require, other, false",
    "observe, signed, false"
  })
  void secretIsTiedToTheClusterOnlyIfTheSignerAloneAdmitsTheImage(
      String mode, String image, boolean isTied) {
    Handovers giver = TestHandovers.of(mode, NITRO, tee, "KMS_PEER_MEASUREMENTS", LISTED);
    giver.learnOwnImage();

    assertThat(giver.ties(Optional.of(EnclaveImage.named(image).measurement()))).isEqualTo(isTied);
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_PEER_MEASUREMENTS, REQUEST, true, ALLOWED",
    "KMS_PEER_MEASUREMENTS, REQUEST, false, MISSING",
    "KMS_PEER_MEASUREMENTS, ANSWER, false, MISSING",
    "KMS_PEER_PREDECESSORS, REQUEST, true, NOT_ALLOWED",
    "KMS_PEER_PREDECESSORS, ANSWER, true, ALLOWED"
  })
  void receivingTheSecretDemandsMoreThanSupplyingIt(
      String list, HandoverRole side, boolean isKeySigned, Verdict expected) {
    Handovers node = TestHandovers.of("require", NITRO, tee, list, LISTED);
    node.learnOwnImage();
    Terms terms = new Terms(side, ANSWER.wallet(), ANSWER.signature(), Members.KEY);
    Optional<HandoverProof> proof =
        isKeySigned
            ? proofOfOther(side, terms.signature())
            : Forgery.CHOSEN_KEY.offer(terms, NITRO, OTHER);

    assertThat(node.judge(terms, proof).verdict()).isEqualTo(expected);
  }

  @Test
  void teeWithoutDocumentsYieldsNoProof() {
    Handovers node =
        TestHandovers.of("require", NITRO, new KeystoreTee(KEYS, CryptoProviders.available()));

    assertThat(node.prove(HandoverRole.REQUEST, ANSWER.signature(), Members.KEY)).isEmpty();
  }

  private Handovers listingOther() {
    return TestHandovers.of("require", NITRO, tee, "KMS_PEER_MEASUREMENTS", LISTED);
  }

  private static Optional<HandoverProof> withKeySignature(Optional<String> signature) {
    return PROOF.map(proof -> new HandoverProof(proof.document(), signature));
  }

  private static Optional<HandoverProof> proofOfOther(HandoverRole side, String requestSignature) {
    return TestHandovers.of("require", NITRO, new TestEnclave(KEYS, NITRO, OTHER))
        .prove(side, requestSignature, Members.KEY);
  }
}
