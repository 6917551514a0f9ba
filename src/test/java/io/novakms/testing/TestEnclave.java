package io.novakms.testing;

import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleAttestation;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.TeeException;
import io.novakms.tee.TeeIdentity;
import io.novakms.tee.TeeKeys;
import java.time.Clock;
import java.util.Optional;

/** The TEE of an enclave that proves which image it runs. */
public final class TestEnclave extends ForwardingTee {
  private final CapsuleAttestation attestation;

  /** Whether it proves nothing now. */
  public boolean fails;

  /** One that holds {@code keys} and runs {@code image}, as {@code authority} vouches. */
  public TestEnclave(TeeKeys keys, AttestationAuthority authority, EnclaveImage image) {
    super(new KeystoreTee(keys, CryptoProviders.available()));
    this.attestation =
        new CapsuleAttestation(
            authority,
            image,
            new TeeIdentity(keys.walletKey().wallet(), keys.envelopeKeys().publicKey()),
            Clock.systemUTC());
  }

  @Override
  public Optional<byte[]> attest(byte[] nonce, TeePublicKey key) {
    if (fails) {
      throw new TeeException("the TEE gives no document", null);
    }
    return Optional.of(attestation.document(nonce, key.sec1()));
  }
}
