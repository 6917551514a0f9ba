package io.novakms.client;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.nio.charset.StandardCharsets;

/**
 * A stored value. {@code toString} throws and Jackson omits its bytes, so that loggers and error
 * reporters do not get a secret. Other serializers, such as Gson and JSON-B, do write them.
 *
 * @param bytes the plaintext
 * @param updatedAtMs when it was written, in Unix milliseconds; 0 where that is not told
 * @param version names this very value, for {@link Write#ifVersion}; empty where that is not told
 */
@SuppressWarnings("ArrayRecordComponent")
@JsonIgnoreProperties(value = "bytes", allowSetters = true)
public record Value(byte[] bytes, long updatedAtMs, String version) {
  /** The plaintext, read as UTF-8. */
  public String text() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /**
   * Always throws, because any text could end up as a password or in a log.
   *
   * @throws UnsupportedOperationException with a message that names {@link #text} and {@link
   *     #bytes}
   */
  @Override
  public String toString() {
    throw new UnsupportedOperationException(
        "a Value of Nova KMS is bytes: use text() or bytes() for its content, and version() in logs");
  }
}
