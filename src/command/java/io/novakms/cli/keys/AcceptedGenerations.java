package io.novakms.cli.keys;

import java.util.Optional;

/**
 * The generations of an app's key that a verifier accepts.
 *
 * @param minimum the oldest one; empty to accept only the latest
 */
record AcceptedGenerations(Optional<Integer> minimum) {
  /** Returns why {@code generation} is too old, as far as the minimum alone decides that. */
  Optional<String> objection(long generation) {
    return minimum
        .filter(least -> generation < least)
        .map(min -> "the key is of generation " + generation + ", and --min-generation is " + min);
  }

  /** Returns why {@code generation} is not accepted if the cluster's latest is {@code latest}. */
  Optional<String> objection(long generation, long latest) {
    if (generation > latest) {
      return Optional.of("its generation does not exist");
    }
    if (minimum.isPresent() || generation == latest) {
      return objection(generation);
    }
    return Optional.of(
        ("the key is of generation %s, and the latest is %s. If you trust that the older master"
                + " secret was not stolen, add --min-generation %1$s")
            .formatted(generation, latest));
  }
}
