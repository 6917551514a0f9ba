package io.novakms.sync.process;

import io.novakms.model.Word;

/** What a member makes of the process that sent it a request. */
enum Verdict implements Word {
  /** That process answers at its wallet's URL. */
  REACHED,
  /** No process answers there, and the sender counts. */
  UNREACHED,
  /** No process answers there, and the sender does not count yet. */
  UNCONFIRMED,
  /** Another process answers there. */
  DUPLICATE;

  /** Returns whether the sender counts for its wallet. */
  boolean counts() {
    return this == REACHED || this == UNREACHED;
  }
}
