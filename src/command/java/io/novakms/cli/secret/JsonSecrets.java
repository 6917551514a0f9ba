package io.novakms.cli.secret;

import io.novakms.config.TypedText;
import io.novakms.crypto.JsonMappers;
import io.novakms.model.SecretName;
import io.novakms.tool.ToolException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Reads secrets from a flat JSON object. A number or a boolean is taken as it is written. Messages
 * name the line or the entry, never its value.
 */
final class JsonSecrets {
  private static final String FORM = "one object of the form {\"NAME\": \"value\"}";

  private static final String CONVERT =
      ". To convert another manager's export, see docs/guide/secrets.md";

  private JsonSecrets() {}

  /**
   * Returns the values in the order of the file, or nothing if it does not begin with a brace or a
   * bracket. No valid .env file does.
   *
   * @throws ToolException with the position, if any part of the JSON is invalid
   */
  static Optional<Map<SecretName, String>> parse(byte[] file) {
    return SavedText.decode(file).filter(JsonSecrets::isJson).map(JsonSecrets::read);
  }

  private static boolean isJson(String text) {
    String content = TypedText.stripped(text);
    return content.startsWith("{") || (content.startsWith("[") && !LookAlikes.isSection(content));
  }

  private static Map<SecretName, String> read(String text) {
    try (JsonParser parser = JsonMappers.DEFAULT.createParser(text)) {
      try {
        return entries(parser);
      } catch (JacksonException e) {
        // The parser's own message quotes the text.
        throw error(
            parser,
            "it is not valid JSON. Check its commas, backslashes and straight double"
                + " quotes, and remove comments and invisible characters");
      }
    }
  }

  private static Map<SecretName, String> entries(JsonParser parser) {
    if (parser.nextToken() != JsonToken.START_OBJECT) {
      throw error(parser, "expected " + FORM + ", or lines of the form NAME=value" + CONVERT);
    }
    Map<SecretName, String> values = new LinkedHashMap<>();
    SecretName name = null;
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      name = name(parser, name);
      String value = value(parser, name);
      String earlier = values.put(name, value);
      if (earlier != null && !earlier.equals(value)) {
        throw error(parser, name + " has two different values. Remove one");
      }
    }
    if (parser.nextToken() != null) {
      throw error(parser, "there is text after the object. The file must be " + FORM);
    }
    if (values.isEmpty()) {
      throw error(parser, "the object is empty");
    }
    return values;
  }

  /** An export often has only one line, and an invalid name may be a misplaced secret. */
  private static SecretName name(JsonParser parser, SecretName previous) {
    try {
      return new SecretName(parser.currentName());
    } catch (IllegalArgumentException e) {
      int number = parser.streamReadContext().getCurrentIndex() + 1;
      String entry = "Entry " + number + (previous == null ? "" : ", after " + previous);
      throw new ToolException(entry + ": " + e.getMessage() + ". Nothing was stored");
    }
  }

  private static String value(JsonParser parser, SecretName name) {
    JsonToken token = parser.nextToken();
    if (token == JsonToken.VALUE_NULL) {
      throw error(parser, name + " is null. Give it a value, or remove it");
    }
    if (!token.isScalarValue()) {
      throw error(
          parser, name + " holds an object or an array. The file must be " + FORM + CONVERT);
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(parser.getString())) {
      throw error(parser, name + " has half of a surrogate pair, which UTF-8 can't store");
    }
    return parser.getString();
  }

  private static ToolException error(JsonParser parser, String problem) {
    return SavedText.error(parser.currentLocation().getLineNr(), problem);
  }
}
