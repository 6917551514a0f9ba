package io.novakms.message;

import io.novakms.model.Word;

/** How far a rotation of the master secret has come on one node. */
public enum CandidateState implements Word {
  /** The node has the candidate, but does not know yet that all members have it. */
  HELD,
  /** All members have the candidate. The node offers its hash when the owner resets the hash. */
  PREPARED,
  /** The node no longer offers the candidate. It keeps it, because its hash may still land. */
  CANCELLED
}
