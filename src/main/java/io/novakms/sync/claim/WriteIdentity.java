package io.novakms.sync.claim;

import io.novakms.sync.EarlierSeals;
import java.util.Optional;

/**
 * What is needed to recognize other attempts of a {@link ConditionalWrite}.
 *
 * @param fingerprint equal for equal requests, so that a reused id is noticed; empty if unknown
 * @param isConditional whether the write depends on the present value
 * @param version the only version that satisfies the condition, if there is one
 * @param once which attempt of a call this is, if the client says so
 * @param deletionMark the mark of the tombstone of a deletion with {@code once}; otherwise 0
 * @param earlier the names that attempts before a rotation gave the value
 */
public record WriteIdentity(
    String fingerprint,
    boolean isConditional,
    Optional<String> version,
    Optional<Once> once,
    long deletionMark,
    EarlierSeals earlier) {

  /** Creates the identity of a write that has the same name in every generation. */
  public WriteIdentity(
      String fingerprint,
      boolean isConditional,
      Optional<String> version,
      Optional<Once> once,
      long deletionMark) {
    this(fingerprint, isConditional, version, once, deletionMark, EarlierSeals.NONE);
  }

  /** Returns this identity with the names of its value in earlier generations. */
  public WriteIdentity with(EarlierSeals seals) {
    return new WriteIdentity(fingerprint, isConditional, version, once, deletionMark, seals);
  }

  /** Returns whether the client says that it has sent no other attempt. */
  boolean isFirstAttempt() {
    return once.filter(attempt -> !attempt.isRetry()).isPresent();
  }

  /** Returns the call if this is a retry of it. */
  Optional<Once> retry() {
    return once.filter(Once::isRetry);
  }
}
