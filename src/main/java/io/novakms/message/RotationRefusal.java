package io.novakms.message;

/** Why a member refused a step of a rotation. */
public enum RotationRefusal {
  /** A member holds one candidate at a time. */
  OTHER_CANDIDATE("holds another candidate: abort that rotation, then prepare again"),
  /** The member lost the candidate in a restart, or never received it. */
  UNKNOWN_CANDIDATE("does not hold the candidate: prepare again"),
  /** A cancelled candidate is never used again. */
  CANCELLED("has cancelled this rotation: abort it, then prepare again"),
  /** The member's registry does not show every recipient as a member. */
  MEMBERS_DIFFER("sees other members on the chain: wait until the providers agree, then try again"),
  /** One of the two nodes does not allow the other's image. */
  HANDOVER_REFUSED(
      "and this node do not allow each other's images: check KMS_PEER_MEASUREMENTS and"
          + " KMS_PEER_SIGNER on both, and first replace members that are predecessors"),
  /** The member could not fetch the candidate, or received a wrong one. */
  HANDOVER_FAILED("could not fetch the candidate from this node: see that member's log"),
  /** The member could not write the candidate beside its keystore. */
  NOT_STORED("could not store the candidate beside its keystore: see that member's log");

  private final String advice;

  RotationRefusal(String advice) {
    this.advice = advice;
  }

  /** Returns the rest of a sentence for the operator that starts with the member's name. */
  public String advice() {
    return advice;
  }
}
