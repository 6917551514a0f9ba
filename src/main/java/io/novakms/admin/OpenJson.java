package io.novakms.admin;

import java.util.Locale;
import java.util.stream.Stream;
import javax.management.AttributeList;
import javax.management.openmbean.CompositeData;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts JMX's open values to JSON with names in snake case, so that an operation has the same
 * result over JMX and over HTTP.
 */
public final class OpenJson {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  private OpenJson() {}

  /** Returns an object with one field for each attribute. */
  public static ObjectNode ofAttributes(AttributeList attributes) {
    ObjectNode json = JSON.objectNode();
    attributes.asList().forEach(one -> json.set(snakeCase(one.getName()), of(one.getValue())));
    return json;
  }

  /** Returns an operation's result. A result that is not composite is in the field "result". */
  public static ObjectNode ofResult(Object result) {
    JsonNode json = of(result);
    return json instanceof ObjectNode object ? object : JSON.objectNode().set("result", json);
  }

  private static JsonNode of(Object value) {
    return switch (value) {
      case null -> JSON.nullNode();
      case CompositeData data -> {
        ObjectNode json = JSON.objectNode();
        data.getCompositeType()
            .keySet()
            .forEach(key -> json.set(snakeCase(key), of(data.get(key))));
        yield json;
      }
      case Object[] elements ->
          JSON.arrayNode().addAll(Stream.of(elements).map(OpenJson::of).toList());
      case Double fraction -> JSON.numberNode(fraction);
      case Number number -> JSON.numberNode(number.longValue());
      case Boolean flag -> JSON.booleanNode(flag);
      default -> JSON.stringNode(value.toString());
    };
  }

  static String snakeCase(String name) {
    return name.replaceAll("(?<=.)(?=[A-Z])", "_").toLowerCase(Locale.ROOT);
  }
}
