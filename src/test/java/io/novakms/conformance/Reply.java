package io.novakms.conformance;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a client answered.
 *
 * @param asked what it was asked, in a few words
 * @param answer its line
 */
record Reply(String asked, ObjectNode answer) {
  private static final Set<String> ERRORS =
      Set.of(
          "not_found",
          "undecided",
          "not_replicated",
          "conflict",
          "storage_full",
          "refused",
          "policy_denied",
          "invalid_ciphertext",
          "key_erased",
          "key_missing",
          "key_disabled",
          "generation_retired",
          "not_granted",
          "grant_refused",
          "unavailable");

  /**
   * A reply that can be judged.
   *
   * @throws UnsupportedException where the client has no such call
   * @throws Complaint where it names an error that there is not
   */
  Reply {
    JsonNode error = answer.path("error");
    if (error.asString().equals("unsupported")) {
      throw new UnsupportedException();
    }
    if (!error.isMissingNode() && !ERRORS.contains(error.asString())) {
      throw new Complaint(asked + " gave the error " + error + ", and no such name is agreed on");
    }
  }

  /** The name of its error; empty where it has none. */
  String error() {
    return answer.path("error").asString();
  }

  boolean isDone() {
    return error().isEmpty();
  }

  /** The text in {@code field}. */
  String text(String field) {
    done();
    if (!answer.path(field).isString()) {
      throw new Complaint(asked + " gave no text in \"" + field + "\": " + answer);
    }
    return answer.path(field).stringValue(null);
  }

  /** What {@code field} holds in Base64. */
  byte[] bytes(String field) {
    try {
      return Base64.getDecoder().decode(text(field));
    } catch (IllegalArgumentException e) {
      throw new Complaint(asked + " gave no Base64 in \"" + field + "\"");
    }
  }

  /** Requires that it did what it was asked. */
  Reply done() {
    if (!isDone()) {
      String message = answer.path("message").asString();
      throw new Complaint(asked + " gave " + error() + (message.isEmpty() ? "" : ": " + message));
    }
    return this;
  }

  /** Requires the value {@code expected}. */
  void isValue(String expected) {
    String value = new String(bytes("value"), StandardCharsets.UTF_8);
    if (!value.equals(expected)) {
      throw new Complaint(asked + " gave the value '" + value + "' and not '" + expected + "'");
    }
  }

  /** Requires the value {@code expected}, or one of these errors. */
  void isValueOr(String expected, String... errors) {
    if (!List.of(errors).contains(error())) {
      isValue(expected);
    }
  }

  /** Requires that it did what it was asked, or one of these errors. */
  void isDoneOr(String... errors) {
    if (!List.of(errors).contains(error())) {
      done();
    }
  }

  /** Requires one of these errors. */
  void isError(String... errors) {
    if (!List.of(errors).contains(error())) {
      throw new Complaint(
          asked
              + " gave "
              + (isDone() ? "an answer, as if all were well" : error())
              + ", and not "
              + String.join(" or ", errors));
    }
  }
}
