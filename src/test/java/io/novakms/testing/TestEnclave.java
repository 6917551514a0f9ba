package io.novakms.testing;

import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleAttestation;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.tee.TeeException;
import io.novakms.tee.TeeIdentity;
import java.time.Clock;
import java.util.Optional;

/** The TEE of an enclave that proves which image it runs, and does nothing else. */
public final class TestEnclave extends FakeTee {
  private final CapsuleAttestation attestation;

  /** Whether it proves nothing now. */
  public boolean fails;

  /** One that runs {@code image}, as {@code authority} vouches. */
  public TestEnclave(
      Wallet wallet, TeePublicKey key, AttestationAuthority authority, EnclaveImage image) {
    super(wallet, key);
    this.attestation =
        new CapsuleAttestation(authority, image, new TeeIdentity(wallet, key), Clock.systemUTC());
  }

  @Override
  public Optional<byte[]> attest(byte[] nonce, TeePublicKey key) {
    if (fails) {
      throw new TeeException("the TEE gives no document", null);
    }
    return Optional.of(attestation.document(nonce, key));
  }
}
