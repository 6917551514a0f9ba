package io.novakms.registry;

import io.novakms.crypto.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** A digest with which two members compare what they have read from the registry. */
final class UnorderedDigest {
  private UnorderedDigest() {}

  /** Returns the SHA-256 in hex of the texts of {@code rows}, whatever their order. */
  static String of(Stream<? extends List<?>> rows) {
    return Sha256.hexOf(
        rows.map(Object::toString)
            .sorted()
            .map(row -> Sha256.of(row.getBytes(StandardCharsets.UTF_8)))
            .toArray(byte[][]::new));
  }
}
