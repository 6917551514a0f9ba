package io.novakms.client;

import io.novakms.client.Requests.Outcome;
import java.util.Base64;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** Reads verified responses, and checks that each is about the key that was asked for. */
final class Responses {
  private Responses() {}

  static byte[] derived(Outcome outcome, String path, int length) {
    return key(echoing(found(outcome), "path", path), length);
  }

  static byte[] key(JsonNode response, int length) {
    byte[] key = base64(response, "key");
    if (key.length != length) {
      throw malformed("key", null);
    }
    return key;
  }

  static Optional<Value> value(Outcome outcome, String key) {
    return outcome
        .content()
        .map(response -> echoing(response, "key", key))
        .map(
            response ->
                new Value(base64(response, "value"), updatedAt(response), version(response)));
  }

  static Written written(Outcome outcome, String key) {
    JsonNode response = echoing(found(outcome), "key", key);
    return new Written(updatedAt(response), version(response));
  }

  /** If an earlier attempt got no response, that attempt may have deleted the value. */
  static boolean deleted(Outcome outcome, String key) {
    return outcome
        .content()
        .map(response -> Json.asBoolean(echoing(response, "key", key).path("deleted"), false))
        .orElse(outcome.isRepeated());
  }

  static PublicKey publicKey(Outcome outcome, String key, Algorithm algorithm) {
    JsonNode response = echoing(found(outcome), "key", key);
    return new PublicKey(algorithm, text(response, "public_key"), optional(response, "address"));
  }

  static Signature signature(Outcome outcome, String key) {
    JsonNode response = echoing(found(outcome), "key", key);
    return new Signature(
        text(response, "signature"),
        optional(response, "digest"),
        optional(response, "raw_transaction")
            .map(raw -> new Signature.SignedTransaction(raw, text(response, "transaction_hash"))));
  }

  /** Returns the response to a request that is not about a value that may be missing. */
  static JsonNode found(Outcome outcome) {
    return outcome
        .content()
        .orElseThrow(
            () -> new NovaKmsException.Refused("the cluster does not know this request", null));
  }

  static JsonNode echoing(JsonNode response, String name, String asked) {
    if (!text(response, name).equals(asked)) {
      throw malformed(name, null);
    }
    return response;
  }

  private static byte[] base64(JsonNode response, String name) {
    try {
      return Base64.getDecoder().decode(text(response, name));
    } catch (IllegalArgumentException e) {
      throw malformed(name, e);
    }
  }

  private static long updatedAt(JsonNode response) {
    JsonNode time = response.path("updated_at_ms");
    if (!time.isIntegralNumber()) {
      throw malformed("updated_at_ms", null);
    }
    return Json.asLong(time, 0);
  }

  /** Native nodes send no version. */
  private static String version(JsonNode response) {
    return optional(response, "version").orElse("");
  }

  static Optional<String> optional(JsonNode response, String name) {
    return Optional.ofNullable(response.path(name).stringValue(null));
  }

  private static String text(JsonNode response, String name) {
    return optional(response, name).orElseThrow(() -> malformed(name, null));
  }

  static NovaKmsException malformed(String field, Throwable cause) {
    return new NovaKmsException.Unavailable(
        "a node's response has a missing or invalid '" + field + "'", cause);
  }
}
