package io.novakms.tee;

import io.novakms.crypto.JsonMappers;
import java.io.ByteArrayInputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.ObjectReader;

/**
 * An answer of the Capsule API; each field is validated when it is read.
 *
 * @param path what was asked for
 * @param texts the strings in the answer, by their names
 */
record CapsuleResponse(String path, Map<String, String> texts) {
  // The client has bounded the answer already.
  private static final ObjectReader JSON =
      JsonMappers.DEFAULT.reader().with(StreamReadFeature.STRICT_DUPLICATE_DETECTION);

  /**
   * Reads the strings among the members of an object; no answer has anything else that counts.
   *
   * @throws TeeException where {@code json} is not one value of JSON, or has a name twice
   */
  static CapsuleResponse parse(String path, byte[] json) {
    Map<String, String> texts = new HashMap<>();
    try (JsonParser in =
        JSON.createParser(JsonMappers.strictUtf8(new ByteArrayInputStream(json)))) {
      JsonToken first = in.nextToken();
      while (first == JsonToken.START_OBJECT && in.nextToken() == JsonToken.PROPERTY_NAME) {
        if (in.nextToken() == JsonToken.VALUE_STRING) {
          texts.put(in.currentName(), in.getString());
        }
        in.skipChildren();
      }
      if (first == null || in.skipChildren().nextToken() != null) {
        throw notJson(path);
      }
    } catch (JacksonException e) {
      // Not as the cause: it quotes the answer, which may be a plaintext.
      throw notJson(path);
    }
    return new CapsuleResponse(path, texts);
  }

  private static TeeException notJson(String path) {
    return new TeeException("the TEE's answer to " + path + " is not JSON", null);
  }

  /**
   * The text in {@code field}, as {@code reader} understands it.
   *
   * @throws TeeException where it is missing or the reader refuses it
   */
  <T> T read(String field, Function<String, T> reader) {
    String text = texts.get(field);
    if (text == null) {
      throw nonsense(field, null);
    }
    try {
      return reader.apply(text);
    } catch (IllegalArgumentException e) {
      throw nonsense(field, e);
    }
  }

  /**
   * {@code value}, which was read from {@code field}, where it passes {@code test}.
   *
   * @throws TeeException where it does not
   */
  <T> T check(String field, T value, Predicate<T> test) {
    if (!test.test(value)) {
      throw nonsense(field, null);
    }
    return value;
  }

  private TeeException nonsense(String field, Throwable cause) {
    return new TeeException("the TEE's answer to " + path + " is malformed: see " + field, cause);
  }

  @Override
  public String toString() {
    return "CapsuleResponse[" + path + ", texts hidden]";
  }
}
