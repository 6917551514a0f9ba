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
import java.util.OptionalInt;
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
    return switch (value) {
      case null -> JSON.nullNode();
      case Optional<?> optional -> toJson(optional.orElse(null));
      case OptionalInt number -> toJson(number.isPresent() ? number.getAsInt() : null);
      case Facts facts -> facts.json;
      case Finding finding -> finding.json();
      case ServiceVerdict verdict -> verdict.json();
      case Collection<?> all -> JSON.arrayNode().addAll(all.stream().map(Facts::toJson).toList());
      case String _, Instant _ -> JSON.stringNode(value.toString());
      case Wallet wallet -> JSON.stringNode(wallet.address());
      case Enum<?> constant -> JSON.stringNode(constant.name().toLowerCase(Locale.ROOT));
      case Boolean truth -> JSON.booleanNode(truth);
      case Duration span -> JSON.numberNode(span.toMillis());
      case BigInteger number -> JSON.numberNode(number);
      case Integer _, Long _ -> JSON.numberNode(((Number) value).longValue());
      default -> throw new IllegalArgumentException("no fact is a " + value.getClass().getName());
    };
  }
}
