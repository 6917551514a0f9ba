package io.novakms.handover;

import io.novakms.attestation.Attestation;
import io.novakms.config.KmsConfig;
import io.novakms.model.Measurement;
import java.util.Optional;

/**
 * Decides which proven images take part in a handover. A refused image or a predecessor stays one
 * even if it is also listed or signed.
 */
record ImageRules(KmsConfig.PeerAttestation policy) {
  private static final String UNSIGNED = "its wallet did not sign the key of this handover";

  /** What the peer wants to be trusted with. */
  enum Trust {
    /** It supplies a secret whose hash is already on the chain. */
    SUPPLY,
    /** It receives a secret, or knows one that is not yet in effect. */
    HOLD
  }

  /** A verdict with its reason, which is empty if there is nothing to add. */
  record Decision(Verdict verdict, String detail) {}

  /** Returns the refusal that the lists of older images demand, whatever this node runs. */
  Optional<Decision> exclusion(Measurement image, Trust trust) {
    if (policy.older().refused().contains(image)) {
      return Optional.of(notAllowed(image, ", which is in KMS_PEER_REFUSED"));
    }
    if (trust == Trust.HOLD && policy.older().predecessors().contains(image)) {
      return Optional.of(notAllowed(image, ", which is in KMS_PEER_PREDECESSORS"));
    }
    return Optional.empty();
  }

  /** Judges an image that is not excluded, at a node that runs {@code own}. */
  Decision decide(Attestation peer, boolean isKeySigned, Optional<Measurement> own) {
    boolean isOwn = own.equals(Optional.of(peer.measurement()));
    if (!isOwn && !isNamed(peer)) {
      return notAllowed(
          peer.measurement(),
          peer.signer().map(pcr -> ", signed with PCR 8 " + pcr).orElse(", not signed"));
    }
    // Anyone can have a running enclave certify a key, but only the enclave can sign it.
    return isKeySigned
        ? new Decision(Verdict.ALLOWED, "")
        : new Decision(Verdict.MISSING, UNSIGNED);
  }

  /** Returns whether the settings name the image or its signer. */
  boolean isNamed(Attestation peer) {
    return policy.images().contains(peer.measurement())
        || policy.older().predecessors().contains(peer.measurement())
        || policy.signer().isPresent() && policy.signer().equals(peer.signer());
  }

  private static Decision notAllowed(Measurement image, String why) {
    return new Decision(Verdict.NOT_ALLOWED, "its image is " + image + why);
  }
}
