package io.novakms.crypto;

import io.novakms.model.Hex;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/** SHA-256 (FIPS 180-4) of what is public, or too long to be guessed. For use by many threads. */
public final class Sha256 {
  private static final InstancePool<MessageDigest> DIGESTS =
      new InstancePool<>(() -> MessageDigests.instance("SHA-256"));

  private Sha256() {}

  /** The hash of all {@code parts}, one after the other: 32 bytes. */
  public static byte[] of(byte[]... parts) {
    return DIGESTS.with(
        digest -> {
          for (byte[] part : parts) {
            digest.update(part);
          }
          return digest.digest();
        });
  }

  /** As {@link #of}, as 64 hex digits. */
  public static String hexOf(byte[]... parts) {
    return Hex.encode(of(parts));
  }

  /** Returns the hash of {@code text} in UTF-8, as 64 hex digits. */
  public static String hexOf(String text) {
    return hexOf(text.getBytes(StandardCharsets.UTF_8));
  }
}
