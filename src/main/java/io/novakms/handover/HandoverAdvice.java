package io.novakms.handover;

/** Tells an operator what to do about a refused handover. */
public final class HandoverAdvice {
  /** The sentence that names the settings which a node needs beside legacy nodes. */
  public static final String BESIDE_LEGACY_NODES =
      "Beside legacy nodes, such as the Nova platform's own KMS, this node needs"
          + " KMS_PEER_ATTESTATION=observe and KMS_POST_QUANTUM=prefer";

  private HandoverAdvice() {}

  /**
   * Returns how this node can accept the secret of a peer that it has refused, to be appended to
   * the finding's text. It is empty if no setting should admit that peer.
   *
   * @param isHybrid whether the peer sealed the secret for a hybrid key, which no legacy node does
   */
  public static String toAccept(ProvenImage finding, boolean isHybrid) {
    if (finding.verdict() == Verdict.NOT_ALLOWED) {
      return ". If this image replaces that one, build it with that measurement in"
          + " KMS_PEER_PREDECESSORS";
    }
    if (finding.verdict() != Verdict.MISSING || finding.image().isPresent()) {
      return "";
    }
    return isHybrid
        ? ". Beside nodes outside enclaves, this node needs KMS_PEER_ATTESTATION=observe"
        : ". " + BESIDE_LEGACY_NODES;
  }

  /** Returns how this node can get the secret after members refused it, to be appended likewise. */
  public static String toBeAccepted(boolean inEnclave) {
    return inEnclave
        ? "; the members give the secret only to their own image, and to images signed with the"
            + " certificate in their KMS_PEER_SIGNER. A new image must list theirs in"
            + " KMS_PEER_PREDECESSORS. Without that signature, custodians must give this node their"
            + " shares, even while other members serve"
        : "; the members give the secret only to enclaves, and this node has IN_ENCLAVE=false."
            + " Run the members' image, or remove this node from the registry";
  }
}
