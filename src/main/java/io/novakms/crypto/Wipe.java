package io.novakms.crypto;

import java.util.Arrays;
import java.util.function.Function;

/** Overwrites the copies of a secret once they have been used. */
public final class Wipe {

  private Wipe() {}

  /** Returns what {@code use} makes of {@code secret}, which is then wiped even if that fails. */
  public static <T> T after(byte[] secret, Function<byte[], T> use) {
    try {
      return use.apply(secret);
    } finally {
      Arrays.fill(secret, (byte) 0);
    }
  }
}
