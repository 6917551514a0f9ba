package io.novakms.tee;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.attestation.Attestation;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.Capsules;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.testing.TestParts;
import java.io.IOException;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The contract, with the keys behind the Capsule API. */
class CapsuleTeeTest extends TeeContractTest {
  private CapsuleEmulator capsule;
  private Tee tee;

  @BeforeEach
  void start() throws IOException {
    capsule = Capsules.start(Capsules.newIdentity());
    tee = tee(capsule);
  }

  private static Tee tee(CapsuleEmulator enclave) {
    return new CapsuleTee(
        enclave.url(), Duration.ofSeconds(20), CryptoProviders.available(), TestParts::capsuleHttp);
  }

  @AfterEach
  void stop() {
    capsule.close();
  }

  @Test
  void identityIsKnownWithoutACallOnceItWasNeeded() {
    assertThat(tee.knownIdentity()).isEmpty();
    TeeIdentity identity = new TeeIdentity(tee.wallet(), tee.publicKey());
    assertThat(tee.identityNow()).isEqualTo(identity);

    capsule.close();

    assertThat(tee.knownIdentity()).contains(identity);
    assertThatExceptionOfType(TeeException.class).isThrownBy(tee::identityNow);
  }

  @Test
  void refusedConnectionSaysToReplaceTheEnclaveWithoutLosingTheSecret() {
    capsule.close();

    assertThatExceptionOfType(TeeException.class)
        .isThrownBy(tee::identityNow)
        .withMessageContainingAll(
            "the enclave must be replaced", "Another member must hold the master secret first");
  }

  @Test
  void attestationIsOfThisEnclaveAndOfWhatWasAskedFor() throws Exception {
    AttestationAuthority authority = AttestationAuthority.create();
    EnclaveImage image = EnclaveImage.named("image");
    TeePublicKey key = TeePublicKey.parse(Capsules.newIdentity().teePubkey());
    byte[] nonce = {1, 2, 3};
    try (CapsuleEmulator enclave = Capsules.start(capsule.identity(), authority, image)) {
      Attestation proven =
          new AttestationVerifier(authority.root())
              .verify(tee(enclave).attest(nonce, key).orElseThrow());

      assertThat(proven.measurement()).isEqualTo(image.measurement());
      assertThat(proven.nonce()).hasValueSatisfying(n -> assertThat(n).isEqualTo(nonce));
      assertThat(proven.publicKey()).contains(key);
      assertThat(proven.wallet()).contains(tee.wallet());
    }
  }

  /** Hex doubles the content, and the API takes bodies of 10 MiB. */
  @Test
  void envelopeThatTheApiDoesNotTakeInOnePieceIsTooLargeAndNotAtFault() {
    String longest = "x".repeat(5 << 20);
    EncryptedPayload sealed = tee.encrypt(tee.publicKey(), longest);

    assertThat(tee.decrypt(tee.publicKey(), tee.encrypt(tee.publicKey(), "x".repeat(4 << 20))))
        .hasSize(4 << 20);
    assertTooLarge(() -> tee.decrypt(tee.publicKey(), sealed));
    assertTooLarge(() -> tee.encrypt(tee.publicKey(), "x".repeat(10 << 20)));
  }

  private static void assertTooLarge(ThrowingCallable call) {
    assertRefusedAs(KmsException.Kind.TOO_LARGE, call).hasMessageContaining("10485760");
  }

  @Override
  Tee tee() {
    return tee;
  }
}
