package io.novakms.cli.secret;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.novakms.config.TypedText;
import io.novakms.model.SecretName;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Reads secrets from a flat JSON object. A number or a boolean is taken as it is written. Messages
 * name the line or the entry, never its value.
 */
final class JsonSecrets {
  private static final JsonFactory JSON = new JsonFactory();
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
    try (JsonParser parser = JSON.createParser(text)) {
      try {
        return entries(parser);
      } catch (JsonProcessingException e) {
        // The parser's own message quotes the text.
        throw error(
            parser,
            "it is not valid JSON. Check its commas, backslashes and straight double"
                + " quotes, and remove comments and invisible characters");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<SecretName, String> entries(JsonParser parser) throws IOException {
    if (parser.nextToken() != JsonToken.START_OBJECT) {
      throw error(parser, "expected " + FORM + ", or lines of the form NAME=value" + CONVERT);
    }
    Map<SecretName, String> values = new LinkedHashMap<>();
    SecretName name = null;
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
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
  private static SecretName name(JsonParser parser, SecretName previous) throws IOException {
    try {
      return new SecretName(parser.currentName());
    } catch (IllegalArgumentException e) {
      int number = parser.getParsingContext().getCurrentIndex() + 1;
      String entry = "Entry " + number + (previous == null ? "" : ", after " + previous);
      throw new ToolException(entry + ": " + e.getMessage() + ". Nothing was stored");
    }
  }

  private static String value(JsonParser parser, SecretName name) throws IOException {
    JsonToken token = parser.nextToken();
    if (token == JsonToken.VALUE_NULL) {
      throw error(parser, name + " is null. Give it a value, or remove it");
    }
    if (!token.isScalarValue()) {
      throw error(
          parser, name + " holds an object or an array. The file must be " + FORM + CONVERT);
    }
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(parser.getText())) {
      throw error(parser, name + " has half of a surrogate pair, which UTF-8 can't store");
    }
    return parser.getText();
  }

  private static ToolException error(JsonParser parser, String problem) {
    return SavedText.error(parser.currentLocation().getLineNr(), problem);
  }
}
