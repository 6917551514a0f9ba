package io.novakms.cli.keys;

import static io.novakms.tool.Checks.require;

import io.novakms.cli.Input;
import io.novakms.crypto.JsonMappers;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;

/** Reads a JSON file as editors and shells save it, and says where a syntax error is. */
public final class JsonFile {
  private static final int MAX_BYTES = 1 << 20;
  private static final ObjectReader READER =
      JsonMappers.builder(JsonMappers.factory())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build()
          .reader();

  private JsonFile() {}

  /**
   * Returns the object in {@code file}, or in standard input if it is {@code -}.
   *
   * @throws ToolException if the file holds anything else
   */
  public static JsonNode read(Input input, Path file) {
    return read(input, file, MAX_BYTES);
  }

  /** As {@link #read(Input, Path)}, for a file of at most {@code maxBytes}. */
  public static JsonNode read(Input input, Path file, int maxBytes) {
    String text = input.text(file, maxBytes);
    try {
      JsonNode json = READER.readTree(text);
      require(json.isObject(), file + " must contain one JSON object");
      return json;
    } catch (JacksonException e) {
      TokenStreamLocation at = e.getLocation();
      throw new ToolException(
          file
              + " is not valid JSON"
              + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr())
              + ". Look for a duplicate member, a comment, a trailing comma or a curly quote");
    }
  }
}
