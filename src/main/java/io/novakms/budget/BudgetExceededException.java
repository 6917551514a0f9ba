package io.novakms.budget;

import io.novakms.model.KmsException;
import java.math.BigInteger;
import java.util.OptionalLong;

/** A signature that a budget has no room for. No budget was charged. */
public final class BudgetExceededException extends KmsException {
  private static final long serialVersionUID = 1L;

  private final String budget;
  private final BigInteger remaining;
  private final Long retryAfterSeconds;

  BudgetExceededException(String budget, BigInteger remaining, OptionalLong retryAfterSeconds) {
    super(Kind.FORBIDDEN, "budget_exceeded", message(budget, retryAfterSeconds), null);
    this.budget = budget;
    this.remaining = remaining;
    this.retryAfterSeconds = retryAfterSeconds.isPresent() ? retryAfterSeconds.getAsLong() : null;
  }

  private static String message(String budget, OptionalLong seconds) {
    return seconds.isPresent()
        ? "budget '%s' has no room for this amount: try again in %s seconds"
            .formatted(budget, seconds.getAsLong())
        : "the amount exceeds the maximum of budget '" + budget + "', so waiting will not help";
  }

  /** Returns the budget's name. */
  public String budget() {
    return budget;
  }

  /** Returns the amount that the budget still has room for. */
  public BigInteger remaining() {
    return remaining;
  }

  /** Returns when the request fits if nothing else is charged; empty if it never can. */
  public OptionalLong retryAfterSeconds() {
    return retryAfterSeconds == null ? OptionalLong.empty() : OptionalLong.of(retryAfterSeconds);
  }
}
