package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** What all messages of {@code /sync} have in common: {@code type}, sender and {@code status}. */
public final class SyncJson {
  /** The value of {@code status} in every answer to a request that was granted. */
  public static final String OK = "ok";

  static final String DATA = "data";
  static final String EPOCH = "epoch";

  private static final String TYPE = "type";
  private static final String SENDER = "sender_wallet";
  private static final String STATUS = "status";

  private SyncJson() {}

  /**
   * The type of a request.
   *
   * @throws KmsException BAD_REQUEST where it has none
   */
  public static String type(JsonNode request) {
    return text(request, TYPE);
  }

  /**
   * The wallet that a request names as its sender; empty where it names none.
   *
   * @throws KmsException FORBIDDEN where what it names is no wallet
   */
  public static Optional<Wallet> sender(JsonNode request) {
    JsonNode claimed = request.path(SENDER);
    if (claimed.isMissingNode() || claimed.isNull()) {
      return Optional.empty();
    }
    try {
      return Optional.of(Wallet.parse(claimed.isString() ? claimed.stringValue(null) : ""));
    } catch (IllegalArgumentException e) {
      throw new KmsException(Kind.FORBIDDEN, "sender_wallet is not the authenticated wallet");
    }
  }

  /**
   * The text at {@code name}.
   *
   * @throws KmsException BAD_REQUEST where there is none
   */
  static String text(JsonNode body, String name) {
    JsonNode value = body.path(name);
    if (!value.isString()) {
      throw KmsException.badRequest("'" + name + "' has to be a string");
    }
    return value.stringValue(null);
  }

  /** The beginning of a request. */
  static ObjectNode request(String type, Optional<Wallet> sender) {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put(TYPE, type);
    sender.ifPresent(wallet -> body.put(SENDER, wallet.address()));
    return body;
  }

  /** The beginning of a request that names no sender. */
  static ObjectNode request(String type) {
    return request(type, Optional.empty());
  }

  /** The beginning of an answer. */
  static ObjectNode ok() {
    return JsonNodeFactory.instance.objectNode().put(STATUS, SyncJson.OK);
  }

  /** Adds a flag that is omitted when it is false, and returns {@code json}. */
  static ObjectNode putIfSet(ObjectNode json, String name, boolean isSet) {
    return isSet ? json.put(name, true) : json;
  }

  /**
   * Checks that a request was granted.
   *
   * @throws NotAcknowledgedException for the reason {@code otherwise} where it was not
   */
  static void requireOk(JsonNode answer, String otherwise) {
    if (!SyncJson.OK.equals(answer.path(STATUS).stringValue(null))) {
      throw new NotAcknowledgedException(otherwise);
    }
  }

  /** Returns what {@code reader} makes of a response, or refuses that as {@code malformed}. */
  static <T> T read(Supplier<T> reader, String malformed) {
    try {
      return reader.get();
    } catch (IllegalArgumentException | KmsException e) {
      throw new NotAcknowledgedException(malformed);
    }
  }

  /** Returns whether {@code json} is a whole number from {@code min} to {@code max}. */
  static boolean isWhole(JsonNode json, long min, long max) {
    return json.isIntegralNumber()
        && json.canConvertToLong()
        && json.longValue(0) >= min
        && json.longValue(0) <= max;
  }

  /**
   * Returns a whole number from {@code min} to {@code max}.
   *
   * @throws IllegalArgumentException if {@code json} is out of range, a fraction or not a number
   */
  static long whole(JsonNode json, long min, long max) {
    if (!isWhole(json, min, max)) {
      throw new IllegalArgumentException(
          "a whole number from " + min + " to " + max + " is needed");
    }
    return json.longValue(0);
  }
}
