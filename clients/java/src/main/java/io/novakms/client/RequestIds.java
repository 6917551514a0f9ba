package io.novakms.client;

import java.util.Optional;
import java.util.regex.Pattern;

/** A request's id in a message, written as a node's log writes it. */
final class RequestIds {
  /** The field in which the client keeps the id beside a failed result of a batch. */
  static final String FIELD = "request_id";

  private static final Pattern LABEL = Pattern.compile(" \\[request ([A-Za-z0-9._-]{1,64})]");

  private RequestIds() {}

  /** Returns the end of a message about the request; empty if {@code id} is not valid. */
  static String label(String id) {
    String label = " [request " + id + "]";
    return LABEL.matcher(label).matches() ? label : "";
  }

  /** Returns the last id in {@code message}. */
  static Optional<String> lastIn(String message) {
    return LABEL.matcher(message).results().map(match -> match.group(1)).reduce((a, b) -> b);
  }
}
