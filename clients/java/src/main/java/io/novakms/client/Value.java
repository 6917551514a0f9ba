package io.novakms.client;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.nio.charset.StandardCharsets;

/**
 * A stored value. Neither {@code toString} nor Jackson writes its bytes, so that loggers and error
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
   * Returns the length, the version, and a fingerprint that changes with each process. It reveals
   * no content, for which there are {@link #text} and {@link #bytes}.
   */
  @Override
  public String toString() {
    return Fingerprints.of(bytes)
        + " (fingerprint of "
        + bytes.length
        + " bytes of version "
        + version
        + ")";
  }
}
