package io.novakms.tee;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * An answer of the Capsule API; each field is validated when it is read.
 *
 * @param path what was asked for
 * @param texts the strings in the answer, by their names
 */
record CapsuleResponse(String path, Map<String, String> texts) {
  // The client has bounded the answer already.
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .build();

  /**
   * Reads the strings among the members of an object; no answer has anything else that counts.
   *
   * @throws TeeException where {@code json} is not one value of JSON, or has a name twice
   */
  static CapsuleResponse parse(String path, byte[] json) {
    Map<String, String> texts = new HashMap<>();
    try (JsonParser in = JSON.createParser(json)) {
      JsonToken first = in.nextToken();
      while (first == JsonToken.START_OBJECT && in.nextToken() == JsonToken.FIELD_NAME) {
        if (in.nextToken() == JsonToken.VALUE_STRING) {
          texts.put(in.currentName(), in.getText());
        }
        in.skipChildren();
      }
      if (first == null || in.skipChildren().nextToken() != null) {
        throw notJson(path);
      }
    } catch (IOException e) {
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
