package io.novakms.config;

/** Refuses a value without a cause for the operator, unlike {@link InvalidValueException}. */
final class Checks {
  private Checks() {}

  static void that(boolean condition, String rule) {
    if (!condition) {
      throw new IllegalArgumentException(rule);
    }
  }
}
