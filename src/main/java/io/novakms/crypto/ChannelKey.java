package io.novakms.crypto;

import javax.crypto.SecretKey;

/** The secret key of a channel (protocol, section 22). Only {@link ChannelCipher} can use it. */
public final class ChannelKey {
  /** The length of a key. */
  static final int BYTES = 32;

  private final SecretKey key;

  /** Copies {@code bytes}. */
  ChannelKey(byte[] bytes) {
    this.key = Hkdf.hmacKey(bytes);
  }

  SecretKey forHmac() {
    return key;
  }

  @Override
  public String toString() {
    return "ChannelKey[hidden]";
  }
}
