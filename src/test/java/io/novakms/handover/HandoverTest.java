package io.novakms.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.HybridBox;
import io.novakms.crypto.HybridKeyPair;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.SecretSealing;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.handover.Handovers.Judged;
import io.novakms.handover.Handovers.Terms;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.MasterSecretResponse;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Measurement;
import io.novakms.model.Wallet;
import io.novakms.secret.TestSecrets;
import io.novakms.sync.MasterSecretHandler;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.SyncService;
import io.novakms.tee.CapsuleTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.LogLines;
import io.novakms.testing.NoRotation;
import io.novakms.testing.TestEnclave;
import io.novakms.testing.TestHandovers;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Who gets the master secret from a node, by what is proven of the program that asks. */
class HandoverTest {
  private static final SecretSealing SEALING = new SecretSealing(CryptoProviders.available());
  private static final AttestationAuthority AUTHORITY = AttestationAuthority.create();
  private static final EnclaveImage IMAGE = EnclaveImage.named("release 1");
  private static final EnclaveImage NEXT = EnclaveImage.named("release 2").signedBy("releases");
  private static final EnclaveImage OLD = EnclaveImage.named("release 0").signedBy("releases");
  private static final TeeKeys GIVER = TeeKeys.generate(CryptoProviders.available());
  private static final TeeKeys TAKER = TeeKeys.generate(CryptoProviders.available());
  private static final Wallet CALLER = TAKER.walletKey().wallet();
  private static final String SIGNATURE = "0x" + "5a".repeat(65);

  private final P384KeyPair key = SEALING.requestKeys();
  private final HybridKeyPair hybridKey = SEALING.hybridKeys();
  private final HybridHandovers hybrid = taker("require", IMAGE).hybrid();
  private final Terms asked = new Terms(HandoverRole.REQUEST, CALLER, SIGNATURE, key.publicKey());

  @ParameterizedTest
  @EnumSource(Forgery.class)
  void registeredWalletWithoutAProofGetsNothingAndIsToldWhy(Forgery forgery) {
    Giver giver = new Giver("require", forgery.trusted(AUTHORITY));

    assertThatThrownBy(() -> giver.answer(forgery.offer(asked, AUTHORITY, IMAGE)))
        .isInstanceOfSatisfying(
            KmsException.class,
            e -> {
              assertThat(e.kind()).isEqualTo(Kind.FORBIDDEN);
              assertThat(e.code()).isEqualTo("attestation_required");
              assertThat(e.getMessage()).startsWith(forgery.why);
            });
    assertThat(giver.handovers.snapshot().of(CALLER).orElseThrow().text()).startsWith(forgery.why);
  }

  @ParameterizedTest
  @EnumSource(Forgery.class)
  void nodeThatObservesRefusesNobodyAndCountsWhatItSaw(Forgery forgery) {
    Giver giver = new Giver("observe", forgery.trusted(AUTHORITY));

    assertGiven(giver.answer(forgery.offer(asked, AUTHORITY, IMAGE)));
    ProvenImage finding = giver.handovers.snapshot().of(CALLER).orElseThrow();
    assertThat(finding.text()).startsWith(forgery.why);
    assertThat(giver.handovers.judged().of(new Judged(HandoverRole.REQUEST, finding.verdict())))
        .isOne();
  }

  @Test
  void unreachableTeeIsLoggedAndNotThrownWhileTheNodeLearnsItsImage() {
    Tee unreachable =
        new CapsuleTee(
            URI.create("http://127.0.0.1:18000"),
            Duration.ofSeconds(1),
            CryptoProviders.available(),
            (base, timeout) ->
                (path, json, limit) ->
                    () -> {
                      throw new ConnectException();
                    });

    try (LogLines log = new LogLines("io.novakms.handover")) {
      TestHandovers.of("require", AUTHORITY, unreachable).learnOwnImage();

      assertThat(log.lines()).singleElement().asString().contains("CAPSULE_API_URL");
    }
  }

  @Test
  void sameImageGetsTheSecretWithAProofOfTheGiver() {
    Giver giver = new Giver("require", AUTHORITY);
    Handovers taker = taker("require", IMAGE);

    ObjectNode answer = giver.answer(taker.prove(HandoverRole.REQUEST, SIGNATURE, key.publicKey()));

    assertGiven(answer);
    MasterSecretResponse given = MasterSecretResponse.of(answer);
    Terms terms =
        new Terms(
            HandoverRole.ANSWER,
            GIVER.walletKey().wallet(),
            SIGNATURE,
            given.sealed().ephemeralPublicKey());
    assertThat(taker.judge(terms, given.attestation()).verdict()).isEqualTo(Verdict.ALLOWED);
  }

  @Test
  void proofIsGoodForOneRequestOnly() {
    Giver giver = new Giver("require", AUTHORITY);
    Optional<HandoverProof> proof = proof();
    assertGiven(giver.answer(proof));

    assertThatThrownBy(() -> giver.answer("0x" + "5b".repeat(65), proof))
        .hasMessageContaining("another request");
  }

  @Test
  void anyFlippedBitMakesAProofWorthless() {
    Giver giver = new Giver("require", AUTHORITY);
    HandoverProof genuine = proof().orElseThrow();
    byte[] proof = Base64.getDecoder().decode(genuine.document());
    for (int i = 0; i < proof.length; i += 7) {
      byte[] altered = proof.clone();
      altered[i] ^= (byte) (1 << i % 8);
      String document = Base64.getEncoder().encodeToString(altered);
      assertThatThrownBy(
              () -> giver.answer(Optional.of(new HandoverProof(document, genuine.keySignature()))))
          .as("byte %s", i)
          .isInstanceOf(KmsException.class)
          .hasMessageStartingWith("invalid");
    }
  }

  @Test
  void nextImageIsAllowedByItsSignerOrByItsMeasurement() {
    Handovers taker = taker("observe", NEXT);
    Optional<HandoverProof> proof = taker.prove(HandoverRole.REQUEST, SIGNATURE, key.publicKey());

    assertThatThrownBy(() -> new Giver("require", AUTHORITY).answer(proof))
        .hasMessageStartingWith("not allowed");
    assertGiven(
        new Giver("require", AUTHORITY, "KMS_PEER_SIGNER", NEXT.pcr8().hex()).answer(proof));
    assertGiven(
        new Giver("require", AUTHORITY, "KMS_PEER_MEASUREMENTS", NEXT.measurement().toString())
            .answer(proof));
  }

  @ParameterizedTest
  @ValueSource(strings = {"KMS_PEER_PREDECESSORS", "KMS_PEER_REFUSED"})
  void olderImageGetsNothingEvenIfItIsSignedAndListed(String setting) {
    String old = OLD.measurement().toString();
    Giver giver =
        new Giver(
            "require",
            AUTHORITY,
            "KMS_PEER_SIGNER",
            OLD.pcr8().hex(),
            "KMS_PEER_MEASUREMENTS",
            old,
            setting,
            old);

    assertThatThrownBy(() -> giver.answer(proofOf(OLD)))
        .hasMessageStartingWith("not allowed")
        .hasMessageEndingWith(setting);
    assertGiven(giver.answer(proofOf(NEXT)));
  }

  @Test
  void signedImageGetsNoSecretForAKeyThatItsWalletDidNotSign() {
    Giver giver = new Giver("require", AUTHORITY, "KMS_PEER_SIGNER", OLD.pcr8().hex());

    assertThatThrownBy(() -> giver.answer(Forgery.CHOSEN_KEY.offer(asked, AUTHORITY, OLD)))
        .hasMessageStartingWith("missing: its wallet did not sign the key");
  }

  @Test
  void genuineKeySignatureDoesNotCoverAnotherKey() {
    Optional<String> forOtherKey =
        taker("require", IMAGE)
            .prove(HandoverRole.REQUEST, SIGNATURE, Forgery.freshKey())
            .flatMap(HandoverProof::keySignature);
    Optional<HandoverProof> mixed =
        proof().map(genuine -> new HandoverProof(genuine.document(), forOtherKey));

    assertThatThrownBy(() -> new Giver("require", AUTHORITY).answer(mixed))
        .hasMessageStartingWith("invalid: the signature of its key");
  }

  @Test
  void nodeWhoseOwnTeeSaysNothingAllowsNobodyAndSaysToTryAgain() {
    Giver giver = new Giver("require", AUTHORITY);
    Optional<HandoverProof> proof = proof();
    giver.tee.fails = true;

    assertThatThrownBy(() -> giver.answer(proof))
        .isInstanceOfSatisfying(
            KmsException.class, e -> assertThat(e.kind()).isEqualTo(Kind.UNAVAILABLE));
    giver.tee.fails = false;
    assertGiven(giver.answer(proof));
  }

  @Test
  void memberIsKnownByWhatItSaysUntilItHasProvenSomething() {
    Giver giver = new Giver("observe", AUTHORITY);
    Optional<Measurement> reported = Optional.of(NEXT.measurement());

    assertThat(giver.handovers.snapshot().words(CALLER, Optional.empty())).isEmpty();
    assertThat(giver.handovers.snapshot().words(CALLER, reported).orElseThrow())
        .startsWith("not proven yet")
        .contains(NEXT.measurement().toString());
    giver.answer(Optional.empty());
    assertThat(giver.handovers.snapshot().words(CALLER, reported).orElseThrow())
        .startsWith("missing");
  }

  @Test
  void nodeThatItsOwnSignerDidNotSignSaysWhatThatMeans() {
    try (LogLines log = new LogLines("io.novakms.handover")) {
      taker("require", IMAGE).learnOwnImage();

      assertThat(log.lines()).anyMatch(line -> line.contains("not signed with the certificate"));
    }
  }

  @Test
  void nodeOutsideAnEnclaveAsksForNoProof() {
    SyncService service = service(TestHandovers.off());

    assertGiven(service.answer(request(SIGNATURE, Optional.empty())));
  }

  private void assertGiven(ObjectNode answer) {
    MasterSecretResponse given = MasterSecretResponse.of(answer);
    HybridBox box = (HybridBox) given.sealed();
    assertThat(hybrid.open(SEALING, hybridKey, box, given.cluster()))
        .contains(TestSecrets.secret(3));
  }

  private SyncRequest request(String signature, Optional<HandoverProof> attestation) {
    HybridOffer offer = hybrid.offer(signature, key.publicKey(), hybridKey.publicKey());
    JsonNode inner =
        new MasterSecretRequest(
                Optional.empty(),
                key.publicKey(),
                Optional.of(offer),
                attestation,
                Optional.empty())
            .toJson();
    return new SyncRequest(
        TestSecrets.verified(3),
        CALLER,
        signature,
        JsonNodeFactory.instance.objectNode(),
        inner,
        Optional.empty(),
        bytes -> {});
  }

  private static SyncService service(Handovers handovers) {
    return new SyncService(
        Map.of(
            MasterSecretRequest.TYPE,
            new MasterSecretHandler(SEALING, handovers, NoRotation::candidate)));
  }

  /** That of a node of the giver's image. */
  private Optional<HandoverProof> proof() {
    return proofOf(IMAGE);
  }

  private Optional<HandoverProof> proofOf(EnclaveImage image) {
    return taker("require", image).prove(HandoverRole.REQUEST, SIGNATURE, key.publicKey());
  }

  private static Handovers taker(String mode, EnclaveImage image) {
    return TestHandovers.of(mode, AUTHORITY, new TestEnclave(TAKER, AUTHORITY, image));
  }

  /** A node that serves, and runs {@link #IMAGE}. */
  private final class Giver {
    private final TestEnclave tee;
    private final Handovers handovers;
    private final SyncService service;

    Giver(String mode, AttestationAuthority trusted, String... more) {
      this.tee = new TestEnclave(GIVER, trusted, IMAGE);
      this.handovers = TestHandovers.of(mode, trusted, tee, more);
      this.service = service(handovers);
    }

    ObjectNode answer(Optional<HandoverProof> attestation) {
      return answer(SIGNATURE, attestation);
    }

    ObjectNode answer(String signature, Optional<HandoverProof> attestation) {
      return service.answer(request(signature, attestation));
    }
  }
}
