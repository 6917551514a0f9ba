package io.novakms.testing;

import io.novakms.attestation.AttestationVerifier;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.handover.Handovers;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import java.math.BigInteger;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;

/** Handovers of nodes that tests build in part. */
public final class TestHandovers {
  private static final Tee SIGNER =
      new KeystoreTee(TeeKeys.generate(CryptoProviders.available()), CryptoProviders.available());

  private TestHandovers() {}

  /** Those of a node outside an enclave, which proves nothing and asks for no proof. */
  public static Handovers off() {
    return of(TestSettings.with(Map.of()), SIGNER, Clock.systemUTC());
  }

  /**
   * Those of a node in an enclave.
   *
   * @param mode {@code KMS_PEER_ATTESTATION}
   * @param trusted whose documents count
   * @param tee proves what the node runs
   * @param more further settings, each with its value
   */
  public static Handovers of(String mode, AttestationAuthority trusted, Tee tee, String... more) {
    Map<String, String> settings = new HashMap<>();
    settings.put("IN_ENCLAVE", "true");
    settings.put("KMS_PEER_ATTESTATION", mode);
    settings.put("KMS_PEER_SIGNER", "5e".repeat(48));
    settings.put("KMS_ATTESTATION_ROOT", trusted.root());
    for (int i = 0; i < more.length; i += 2) {
      settings.put(more[i], more[i + 1]);
    }
    return of(TestSettings.with(settings), tee, Clock.systemUTC());
  }

  /** Those of a node with {@code config} whose {@code tee} proves what it runs. */
  public static Handovers of(KmsConfig config, Tee tee, Clock clock) {
    return of(
        config,
        config
            .secret()
            .attestation()
            .root()
            .map(AttestationVerifier::new)
            .orElseGet(AttestationVerifier::new),
        tee,
        clock);
  }

  /**
   * As above, with a verifier that the settings could not name, as under {@code KMS_TRUST=strict}.
   */
  public static Handovers of(KmsConfig config, AttestationVerifier verifier, Tee tee, Clock clock) {
    return new Handovers(
        config,
        tee,
        verifier,
        new Eip191(CryptoProviders.available()),
        TestParts.auditLog(true, clock, System::nanoTime),
        clock,
        () -> BigInteger.ONE);
  }
}
