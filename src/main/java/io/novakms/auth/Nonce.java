package io.novakms.auth;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * 16 random bytes that make one request unlike any other (protocol, section 5). A text stands for a
 * nonce in one way only: standard Base64, padded, 24 characters.
 *
 * @param high the first eight bytes, big-endian
 * @param low the last eight
 */
record Nonce(long high, long low) {
  private static final int BYTES = 16;

  /** The decoder would ignore the last digit's four spare bits, so they must be zero. */
  private static final Pattern FORM = Pattern.compile("[A-Za-z0-9+/]{21}[AQgw]==");

  static Nonce random(RandomGenerator random) {
    return new Nonce(random.nextLong(), random.nextLong());
  }

  /** The nonce that {@code text} stands for; empty where it is none. */
  static Optional<Nonce> parse(String text) {
    if (!FORM.matcher(text).matches()) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(text));
    return Optional.of(new Nonce(bytes.getLong(), bytes.getLong()));
  }

  /** Base64, as it is sent. */
  @Override
  public String toString() {
    byte[] bytes = ByteBuffer.allocate(BYTES).putLong(high).putLong(low).array();
    return Base64.getEncoder().encodeToString(bytes);
  }
}
