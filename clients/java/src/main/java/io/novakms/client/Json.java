package io.novakms.client;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.StringJoiner;
import java.util.TreeSet;

/** JSON of which there is only one reading: no key twice, and nothing behind the value. */
final class Json {
  private static final int FIRST_WITH_LIMITS = 15;
  private static final ObjectReader READER = reader();

  private Json() {}

  private static ObjectReader reader() {
    JsonMapper mapper =
        JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();
    // The length of an answer is bounded already. Jackson has had a limit of its own since 2.15.
    if (mapper.getFactory().version().getMinorVersion() >= FIRST_WITH_LIMITS) {
      mapper
          .getFactory()
          .setStreamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build());
    }
    return mapper.reader();
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /**
   * Reads an object.
   *
   * @throws IllegalArgumentException where {@code text} is none; the message has nothing of it
   */
  static ObjectNode object(String text) {
    try {
      if (READER.readTree(text) instanceof ObjectNode object) {
        return object;
      }
    } catch (JsonProcessingException e) {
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
    if (!value.isTextual()) {
      throw new IllegalArgumentException("'" + name + "' is missing or is not text");
    }
    return value.textValue();
  }

  /** Reads an object that the user supplied, perhaps from a file with a byte order mark. */
  static ObjectNode usersObject(String what, String text) {
    try {
      if (READER.readTree(withoutMark(text)) instanceof ObjectNode object) {
        return object;
      }
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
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
      TreeSet<String> names = new TreeSet<>();
      json.fieldNames().forEachRemaining(names::add);
      StringJoiner members = new StringJoiner(",", "{", "}");
      names.forEach(name -> members.add(quoted(name) + ":" + canonical(json.get(name))));
      return members.toString();
    }
    if (json.isArray()) {
      StringJoiner elements = new StringJoiner(",", "[", "]");
      json.forEach(element -> elements.add(canonical(element)));
      return elements.toString();
    }
    return json.isTextual() ? quoted(json.textValue()) : json.toString();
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
