package io.novakms.model;

import java.util.Base64;

/** Base64url without padding (RFC 4648, section 5), which halves the overhead of hex. */
public final class Base64Url {
  private Base64Url() {}

  /** Returns the text of {@code bytes}. */
  public static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /**
   * Returns the bytes of {@code text}.
   *
   * @throws IllegalArgumentException if it is null or not Base64url
   */
  public static byte[] decode(String text) {
    Require.that(text != null, "Base64url text is missing");
    return Base64.getUrlDecoder().decode(text);
  }
}
