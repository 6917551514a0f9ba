package io.novakms.sync.claim;

import java.util.Optional;

/**
 * What is needed to recognize other attempts of a {@link ConditionalWrite}.
 *
 * @param fingerprint equal for equal requests, so that a reused id is noticed; empty if unknown
 * @param isConditional whether the write depends on the present value
 * @param version the only version that satisfies the condition, if there is one
 * @param once which attempt of a call this is, if the client says so
 * @param deletionMark the mark of the tombstone of a deletion with {@code once}; otherwise 0
 */
public record WriteIdentity(
    String fingerprint,
    boolean isConditional,
    Optional<String> version,
    Optional<Once> once,
    long deletionMark) {
  /** Returns whether the client says that it has sent no other attempt. */
  boolean isFirstAttempt() {
    return once.filter(attempt -> !attempt.isRetry()).isPresent();
  }

  /** Returns the call if this is a retry of it. */
  Optional<Once> retry() {
    return once.filter(Once::isRetry);
  }
}
