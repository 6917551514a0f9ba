package io.novakms.message;

import java.util.Locale;

/** How far a rotation of the master secret has come on one node. */
public enum CandidateState {
  /** The node has the candidate, but does not know yet that all members have it. */
  HELD,
  /** All members have the candidate. The node offers its hash when the owner resets the hash. */
  PREPARED,
  /** The node no longer offers the candidate. It keeps it, because its hash may still land. */
  CANCELLED;

  /** Returns the word that messages and {@code /status} use. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
