package io.novakms.sync.process;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What a member makes of the process that sent it a request. */
enum Verdict {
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

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Optional<Verdict> of(String word) {
    return Stream.of(values()).filter(verdict -> verdict.word().equals(word)).findFirst();
  }
}
