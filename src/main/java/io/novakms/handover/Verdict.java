package io.novakms.handover;

import io.novakms.model.Word;

/** What came of a look at what a peer offers as proof of its image. */
public enum Verdict implements Word {
  /** It runs an image that is allowed here. */
  ALLOWED,
  /** It offers no proof, or none of its key. */
  MISSING,
  /** What it offers proves nothing: it was altered, or is of another request, key or wallet. */
  INVALID,
  /** It proves that it runs an image that is not allowed here. */
  NOT_ALLOWED,
  /**
   * It proves what it runs, and this node does not know yet what it runs itself, since its own TEE
   * did not say.
   */
  UNKNOWN;

  /** The word in sentences. */
  String text() {
    return word().replace('_', ' ');
  }
}
