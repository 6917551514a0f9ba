package io.novakms.http.api;

import io.novakms.model.Wallet;
import io.novakms.node.Finding;
import io.novakms.peer.ServiceVerdict;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A JSON object that shows a node, field by field, in the order in which they are added. */
public final class Facts {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private final ObjectNode json = JSON.objectNode();

  /**
   * Adds a field. An empty optional is null, an instant ISO 8601 in UTC, a duration milliseconds, a
   * wallet its address, and a constant its name in lower case.
   *
   * @param value one of these, a text, a whole number, a boolean, a finding, a verdict, facts, or a
   *     collection of any of them
   * @throws IllegalArgumentException for any other type, so that no object is shown by accident
   */
  public Facts with(String name, Object value) {
    json.set(name, toJson(value));
    return this;
  }

  /** The object. */
  public JsonNode json() {
    return json;
  }

  private static JsonNode toJson(Object value) {
    if (value == null) {
      return JSON.nullNode();
    } else if (value instanceof Optional<?> optional) {
      return toJson(optional.orElse(null));
    } else if (value instanceof Facts facts) {
      return facts.json;
    } else if (value instanceof Finding finding) {
      return finding.json();
    } else if (value instanceof ServiceVerdict verdict) {
      return verdict.json();
    } else if (value instanceof Collection<?> all) {
      return JSON.arrayNode().addAll(all.stream().map(Facts::toJson).toList());
    } else if (value instanceof String || value instanceof Instant) {
      return JSON.stringNode(value.toString());
    } else if (value instanceof Wallet wallet) {
      return JSON.stringNode(wallet.address());
    } else if (value instanceof Enum<?> constant) {
      return JSON.stringNode(constant.name().toLowerCase(Locale.ROOT));
    } else if (value instanceof Boolean truth) {
      return JSON.booleanNode(truth);
    } else if (value instanceof Duration span) {
      return JSON.numberNode(span.toMillis());
    } else if (value instanceof BigInteger number) {
      return JSON.numberNode(number);
    } else if (value instanceof Integer || value instanceof Long) {
      return JSON.numberNode(((Number) value).longValue());
    }
    throw new IllegalArgumentException("no fact is a " + value.getClass().getName());
  }
}
