package io.novakms.testing;

import io.novakms.attestation.OriginRecord;
import io.novakms.attestation.OriginStatement;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleAttestation;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.Capsules;
import java.time.Clock;
import java.util.Base64;

/** Creates origin records of emulated enclaves. */
public final class TestOrigins {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  private TestOrigins() {}

  /** Returns the record in which a new enclave with {@code image} makes {@code statement}. */
  public static OriginRecord record(
      AttestationAuthority authority, EnclaveImage image, OriginStatement statement) {
    return record(authority, image, statement, Clock.systemUTC());
  }

  /** As above, at the time of {@code clock}. */
  public static OriginRecord record(
      AttestationAuthority authority, EnclaveImage image, OriginStatement statement, Clock clock) {
    CapsuleIdentity enclave = Capsules.newIdentity();
    byte[] document =
        new CapsuleAttestation(authority, image, enclave.identity(), clock)
            .document(statement.hash().bytes(), enclave.identity().publicKey().sec1());
    return new OriginRecord(
        statement,
        new Eip191(CRYPTO).sign(enclave.keys(CRYPTO).walletKey(), statement.text()),
        Base64.getEncoder().encodeToString(document));
  }
}
