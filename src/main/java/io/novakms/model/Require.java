package io.novakms.model;

/** States what an argument must satisfy. */
public final class Require {
  private Require() {}

  /** Throws an {@link IllegalArgumentException} with {@code rule}, unless the condition holds. */
  public static void that(boolean condition, String rule) {
    if (!condition) {
      throw new IllegalArgumentException(rule);
    }
  }
}
