package io.novakms.simulation;

import io.novakms.config.KmsConfig;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleAttestation;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.tee.TeeIdentity;
import io.novakms.testing.TestSettings;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Who vouches for the images that simulated machines run. */
final class SimulatedEnclaves {
  private static final Duration CENTURY = Duration.ofDays(36_500);

  /** For any time that a machine's clock may show. */
  static final AttestationAuthority AUTHORITY =
      AttestationAuthority.create(Instant.EPOCH, Instant.EPOCH.plus(CENTURY.multipliedBy(2)));

  private SimulatedEnclaves() {}

  /** PCR 8 of the images that {@link #image} signs. */
  static final String SIGNER = EnclaveImage.named("any").signedBy("releases").pcr8().hex();

  /**
   * The image with these settings: they are part of it, so those of the handover name it here. It
   * is signed where they name the signer.
   */
  static EnclaveImage image(KmsConfig config) {
    KmsConfig.PeerAttestation policy = config.secret().attestation();
    EnclaveImage image = EnclaveImage.named(policy.toString());
    return policy.signer().isPresent() ? image.signedBy("releases") : image;
  }

  /** What a node proves; empty where it does not trust this authority, as a server outside. */
  static Optional<CapsuleAttestation> of(KmsConfig config, TeeIdentity identity, Clock clock) {
    return config
        .secret()
        .attestation()
        .root()
        .map(root -> new CapsuleAttestation(AUTHORITY, image(config), identity, clock));
  }

  /**
   * {@code config} with {@code KMS_PEER_ATTESTATION=require}, as only enclaves take it. The
   * machines are none otherwise: their URLs are plain.
   */
  static KmsConfig demanding(KmsConfig config) {
    KmsConfig.Secret secret = config.secret();
    KmsConfig.PeerAttestation policy = secret.attestation();
    return TestSettings.replacing(
        config,
        new KmsConfig.Secret(
            secret.seed(),
            secret.generate(),
            secret.custody(),
            new KmsConfig.PeerAttestation(
                true,
                policy.images(),
                policy.signer(),
                policy.root(),
                policy.older(),
                policy.strict()),
            secret.continuity(),
            secret.requiresHybrid()),
        config.sync(),
        config.store());
  }

  /** The settings of a node that trusts this authority, with {@code more}. */
  static KmsConfig trusting(Map<String, String> more) {
    Map<String, String> settings = SimulatedChain.settings();
    settings.put("KMS_ATTESTATION_ROOT", AUTHORITY.root());
    settings.putAll(more);
    return SimulatedSettings.load(settings);
  }
}
