package io.novakms.crypto;

import io.novakms.model.KmsException;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads JSON of which there is only one reading (RFC 8259): valid UTF-8, no key twice in an object,
 * one value with nothing behind it, at most {@value #MAX_DEPTH} levels deep. Numbers keep every
 * digit. What signs and what interprets a text can so never see two different things in it.
 */
public final class StrictJson {
  /** How deep arrays and objects may nest. The deepest policy takes 55 levels in a batch. */
  public static final int MAX_DEPTH = 64;

  private static final int MAX_NUMBER_DIGITS = 100;
  private static final int MAX_NAME_CHARS = 4096;

  private static final ObjectReader READER =
      JsonMappers.builder(
              JsonMappers.factory()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxNestingDepth(MAX_DEPTH)
                          .maxNumberLength(MAX_NUMBER_DIGITS)
                          .maxNameLength(MAX_NAME_CHARS)
                          // The caller has bounded the text already.
                          .maxStringLength(Integer.MAX_VALUE)
                          .build()))
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build()
          .reader();

  private StrictJson() {}

  /**
   * Reads one JSON object.
   *
   * @throws KmsException BAD_REQUEST where {@code text} is anything else
   */
  public static ObjectNode object(String text) {
    return objectIn(value(text));
  }

  /**
   * Reads one JSON value of any type.
   *
   * @throws KmsException BAD_REQUEST where {@code text} is anything else
   */
  public static JsonNode value(String text) {
    try {
      return value(new StringReader(text));
    } catch (IOException e) {
      throw new IllegalStateException("a string can always be read", e);
    }
  }

  /**
   * Reads one JSON object from UTF-8 bytes, as they come. Does not close {@code in}.
   *
   * @throws KmsException BAD_REQUEST where the bytes are anything else, or end early
   * @throws IOException where {@code in} fails
   */
  public static ObjectNode object(InputStream in) throws IOException {
    return objectIn(value(JsonMappers.strictUtf8(in)));
  }

  private static ObjectNode objectIn(JsonNode read) {
    if (read instanceof ObjectNode object) {
      return object;
    }
    throw refused("it has to be a JSON object");
  }

  private static JsonNode value(Reader text) throws IOException {
    try {
      JsonNode read = READER.readTree(text);
      if (read.isMissingNode()) {
        throw refused("it is empty");
      }
      return read;
    } catch (JacksonIOException e) {
      if (e.getCause() instanceof CharacterCodingException) {
        throw refused("it is not valid UTF-8");
      }
      throw e.getCause();
    } catch (JacksonException | NumberFormatException e) {
      // Jackson throws the latter for an exponent that no number type holds.
      throw refused(
          "it has to be JSON, with no key twice in an object, at most "
              + MAX_DEPTH
              + " levels deep, and with nothing after it");
    }
  }

  private static KmsException refused(String why) {
    return KmsException.badRequest("the body can't be read: " + why);
  }
}
