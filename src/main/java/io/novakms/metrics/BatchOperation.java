package io.novakms.metrics;

import java.util.Locale;

/** The kinds of operations that a batch can contain. */
public enum BatchOperation {
  DERIVE,
  GET,
  PUT,
  DELETE,
  PUBLIC_KEY,
  SIGN,
  MESSAGE_KEY;

  /** Returns the value of {@code op} in a request, which is also the metric's label. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
