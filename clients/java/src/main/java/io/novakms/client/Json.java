package io.novakms.client;

import java.io.StringWriter;
import java.math.BigDecimal;
import java.util.StringJoiner;
import java.util.TreeSet;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes JSON of which there is only one reading: no key twice, and nothing behind the
 * value.
 *
 * <p>The client must not use Jackson's mappers, or {@code JsonNode.toString}, which calls one. They
 * fail to load beside the older {@code jackson-annotations} that a server or an app's Jackson 2
 * puts in the place of ours.
 */
final class Json {
  private static final int MAX_DEPTH = 1000;
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          // Names come from outside, and must not fill a shared table.
          .disable(JsonFactory.Feature.INTERN_PROPERTY_NAMES)
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(MAX_DEPTH)
                  // The length of a response is bounded already.
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
          .build();

  private Json() {}

  private static JsonNode read(String text) {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      JsonNode value = parser.nextToken() == null ? NODES.missingNode() : value(parser);
      if (parser.nextToken() != null) {
        throw new StreamReadException(parser, "text after the value");
      }
      return value;
    }
  }

  private static JsonNode value(JsonParser parser) {
    return switch (parser.currentToken()) {
      case START_OBJECT -> {
        ObjectNode object = object();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
          parser.nextToken();
          if (object.replace(name, value(parser)) != null) {
            throw new StreamReadException(parser, "duplicate member");
          }
        }
        yield object;
      }
      case START_ARRAY -> {
        ArrayNode array = NODES.arrayNode();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          array.add(value(parser));
        }
        yield array;
      }
      case VALUE_NUMBER_INT ->
          switch (parser.getNumberType()) {
            case INT -> NODES.numberNode(parser.getIntValue());
            case LONG -> NODES.numberNode(parser.getLongValue());
            default -> NODES.numberNode(parser.getBigIntegerValue());
          };
      case VALUE_NUMBER_FLOAT -> NODES.numberNode(decimal(parser));
      case VALUE_STRING -> NODES.stringNode(parser.getString());
      case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(parser.getBooleanValue());
      default -> NODES.nullNode();
    };
  }

  /** Drops trailing zeros, so that a token's claims keep the bytes that they have always had. */
  private static BigDecimal decimal(JsonParser parser) {
    try {
      return parser.getDecimalValue().stripTrailingZeros();
    } catch (ArithmeticException | NumberFormatException e) {
      throw new StreamReadException(parser, "exponent out of range");
    }
  }

  /** Writes JSON without blanks, with its members in their order. */
  static String write(JsonNode json) {
    StringWriter text = new StringWriter();
    try (JsonParser parser = json.traverse(ObjectReadContext.empty());
        JsonGenerator generator = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
      parser.nextToken();
      generator.copyCurrentStructure(parser);
    }
    return text.toString();
  }

  /** Returns the text of a scalar, or the empty text for any other or a missing value. */
  static String asText(JsonNode value) {
    return value.isNull() ? "null" : value.asString("");
  }

  /** Returns a flag, which may also be text or an integer. */
  static boolean asBoolean(JsonNode value, boolean otherwise) {
    return value.isIntegralNumber()
        ? value.bigIntegerValue().signum() != 0
        : value.asBoolean(otherwise);
  }

  /** Returns a number as a cast would. It may also be text or a flag. */
  static long asLong(JsonNode value, long otherwise) {
    if (value.isBoolean()) {
      return value.booleanValue() ? 1 : 0;
    }
    return value.isNumber() ? value.numberValue().longValue() : value.asLong(otherwise);
  }

  static int asInt(JsonNode value, int otherwise) {
    return (int) asLong(value, otherwise);
  }

  static ObjectNode object() {
    return NODES.objectNode();
  }

  /**
   * Reads an object.
   *
   * @throws IllegalArgumentException where {@code text} is none; the message has nothing of it
   */
  static ObjectNode object(String text) {
    try {
      if (read(text) instanceof ObjectNode object) {
        return object;
      }
    } catch (JacksonException e) {
      throw new IllegalArgumentException("the text is not JSON: " + e.getClass().getSimpleName());
    }
    throw new IllegalArgumentException("the text is not a JSON object");
  }

  /**
   * A text in {@code object}.
   *
   * @throws IllegalArgumentException where there is none of this name
   */
  static String text(JsonNode object, String name) {
    JsonNode value = object.path(name);
    if (!value.isString()) {
      throw new IllegalArgumentException("'" + name + "' is missing or is not text");
    }
    return value.stringValue(null);
  }

  /** Reads an object that the user supplied, perhaps from a file with a byte order mark. */
  static ObjectNode usersObject(String what, String text) {
    try {
      if (read(withoutMark(text)) instanceof ObjectNode object) {
        return object;
      }
    } catch (JacksonException e) {
      TokenStreamLocation at = e.getLocation();
      throw new IllegalArgumentException(
          what
              + " must be valid JSON without duplicate members"
              + (at == null
                  ? ""
                  : "; see line " + at.getLineNr() + ", column " + at.getColumnNr()));
    }
    throw new IllegalArgumentException(what + " must be a JSON object");
  }

  static String withoutMark(String text) {
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  /** Writes JSON without blanks, with sorted members, and with the escapes of RFC 8785. */
  static String canonical(JsonNode json) {
    if (json.isObject()) {
      TreeSet<String> names = new TreeSet<>(json.propertyNames());
      StringJoiner members = new StringJoiner(",", "{", "}");
      names.forEach(name -> members.add(quoted(name) + ":" + canonical(json.get(name))));
      return members.toString();
    }
    if (json.isArray()) {
      StringJoiner elements = new StringJoiner(",", "[", "]");
      json.forEach(element -> elements.add(canonical(element)));
      return elements.toString();
    }
    return json.isString() ? quoted(json.stringValue(null)) : write(json);
  }

  private static String quoted(String text) {
    StringBuilder quoted = new StringBuilder("\"");
    for (char c : text.toCharArray()) {
      int escape = "\"\\\b\t\n\f\r".indexOf(c);
      if (escape >= 0) {
        quoted.append('\\').append("\"\\btnfr".charAt(escape));
      } else {
        quoted.append(c < ' ' ? "\\u%04x".formatted((int) c) : String.valueOf(c));
      }
    }
    return quoted.append('"').toString();
  }
}
