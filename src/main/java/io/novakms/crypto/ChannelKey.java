package io.novakms.crypto;

import java.nio.ByteBuffer;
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

  /** Reads a key from a ticket's plaintext. */
  static ChannelKey readFrom(ByteBuffer plaintext) {
    byte[] bytes = new byte[BYTES];
    plaintext.get(bytes);
    return new ChannelKey(bytes);
  }

  SecretKey forHmac() {
    return key;
  }

  @Override
  public String toString() {
    return "ChannelKey[hidden]";
  }
}
