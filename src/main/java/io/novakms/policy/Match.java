package io.novakms.policy;

import java.util.Optional;

/** The outcome of checking a request against conditions, in order. Not thread-safe. */
public final class Match {
  private int passed;
  private String failure;

  Match() {}

  /** Records the condition on the policy's {@code field}, unless an earlier one has failed. */
  Match require(String field, boolean holds, String otherwise) {
    if (failure == null) {
      if (holds) {
        passed++;
      } else {
        failure = "'" + field + "': " + otherwise;
      }
    }
    return this;
  }

  /** Returns how many conditions held before the first one failed. */
  int closeness() {
    return passed;
  }

  /** Returns the field of the first condition that failed, and the reason. */
  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }
}
