package io.novakms.handover;

import io.novakms.attestation.Attestation;
import io.novakms.attestation.AttestationException;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.attestation.EnclaveKey;
import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeException;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * What this node itself runs, as its TEE proves it. The image can't change while the process runs,
 * so it is learned from the first document that is made, and kept. Safe for use by many threads.
 */
final class OwnImage {
  private static final System.Logger LOG = LogContext.logger("io.novakms.handover");

  private static final int NONCE_BYTES = 32;

  private final Tee tee;
  private final AttestationVerifier verifier;
  private final KmsConfig.PeerAttestation policy;
  private final Level problems;
  private volatile Attestation known;
  private volatile String problem = "";

  /** What {@code tee} proves, which {@code policy} depends on. */
  OwnImage(Tee tee, AttestationVerifier verifier, KmsConfig.PeerAttestation policy) {
    this.policy = policy;
    // Where nobody demands a proof, nothing is missing without one.
    this.problems = policy.required() ? Level.WARNING : Level.INFO;
    this.tee = tee;
    this.verifier = verifier;
  }

  /** What runs here; empty until the TEE has said so. */
  Optional<Attestation> known() {
    return Optional.ofNullable(known);
  }

  /** Why that is not known; empty where it is, or was not asked for yet. */
  String problem() {
    return problem;
  }

  /** Asks the TEE what runs here; nothing is proven to anyone by that. */
  void learn() {
    try {
      document(new byte[NONCE_BYTES], tee.publicKey());
    } catch (TeeException e) {
      // Payara 7 logs a stack trace for every exception that ends one of its threads.
      failed(e.getMessage());
    }
  }

  /**
   * Returns a document for {@code key}, and the wallet's signature of that key. Takes as long as
   * two calls to the TEE may.
   *
   * @return empty outside an enclave, and if the TEE fails: {@link #problem} then says why
   */
  Optional<HandoverProof> proof(byte[] nonce, TeePublicKey key) {
    try {
      return document(nonce, key)
          .map(
              document ->
                  new HandoverProof(
                      Base64.getEncoder().encodeToString(document),
                      Optional.of(tee.sign(EnclaveKey.ofHandover(nonce, key).text()))));
    } catch (TeeException e) {
      failed(e.getMessage());
      return Optional.empty();
    }
  }

  /** Returns a verified document; empty outside an enclave, and if the TEE fails. */
  Optional<byte[]> document(byte[] nonce, TeePublicKey key) {
    try {
      Optional<byte[]> document = tee.attest(nonce, key);
      if (document.isPresent()) {
        learn(verifier.verify(document.get()), nonce);
      }
      return document;
    } catch (TeeException e) {
      failed(e.getMessage());
    } catch (AttestationException e) {
      failed("its attestation document is invalid: " + e.getMessage());
    }
    return Optional.empty();
  }

  private void learn(Attestation own, byte[] nonce) throws TeeException {
    if (own.nonce().filter(reported -> Arrays.equals(reported, nonce)).isEmpty()) {
      throw new TeeException("the TEE's document is not the one that was asked for", null);
    }
    if (known == null) {
      known = own;
      LOG.log(Level.INFO, "this node runs the image {0}", own.measurement());
      if (policy.signer().isPresent() && !policy.signer().equals(own.signer())) {
        LOG.log(
            problems,
            "this image is not signed with the certificate of its KMS_PEER_SIGNER: a node"
                + " with a signed image accepts the secret from this node only if its"
                + " KMS_PEER_PREDECESSORS or KMS_PEER_MEASUREMENTS lists this image");
      }
    }
    problem = "";
  }

  private void failed(String why) {
    if (!why.equals(problem)) {
      problem = why;
      LOG.log(problems, "this node can''t prove to others which image it runs: {0}", why);
    }
  }
}
