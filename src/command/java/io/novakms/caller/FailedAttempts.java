package io.novakms.caller;

import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The failed attempts of one change. The change is known not to have happened only if every attempt
 * that was sent got a sealed refusal. Not thread-safe.
 */
public final class FailedAttempts {
  private Optional<CallException> doubtful = Optional.empty();

  /** Records the failure of one attempt. */
  public void add(CallException failure) {
    doubtful = doubtful.or(() -> Optional.of(failure).filter(CallException::mayHaveActed));
  }

  /**
   * Returns the attempts of one write of this batch, whose {@code result} is an error or missing.
   */
  public FailedAttempts ofEntry(JsonNode result) {
    FailedAttempts entry = new FailedAttempts();
    entry.doubtful = doubtful;
    if (!result.isMissingNode()) {
      entry.add(CallException.refused(result.path("status").asInt(500), result, true));
    }
    return entry;
  }

  /** Returns whether an attempt may have been carried out. */
  public boolean mayHaveActed() {
    return doubtful.isPresent();
  }

  /** Returns {@code last}, or an error that is not a refusal if an attempt may have succeeded. */
  public CallException report(CallException last) {
    if (doubtful.isEmpty()) {
      return last;
    }
    CallException first = doubtful.get();
    boolean isQuoted = last.getMessage().contains(first.getMessage());
    if (isQuoted && !first.sealed().isMissingNode() && !last.isRefusal()) {
      // The node's own words say what may have happened.
      return last;
    }
    String message =
        "The change may have taken effect, so check before you repeat it. The likely cause: "
            + last.getMessage()
            + (isQuoted ? "" : "; an earlier attempt ended with: " + first.getMessage());
    return first.isRefusal()
        ? CallException.untrusted(first.status(), message, last)
        : first.withMessage(message);
  }
}
