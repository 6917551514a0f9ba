package io.novakms.testing;

import io.novakms.crypto.MasterSecret;
import java.util.Arrays;

/** Master secrets with several generations. */
public final class RotatedSecrets {
  private RotatedSecrets() {}

  /** Returns the secret whose generation {@code g} is 32 times the byte {@code fills[g]}. */
  public static MasterSecret of(int... fills) {
    byte[] bytes = new byte[fills.length * MasterSecret.BYTES];
    for (int g = 0; g < fills.length; g++) {
      Arrays.fill(bytes, g * MasterSecret.BYTES, (g + 1) * MasterSecret.BYTES, (byte) fills[g]);
    }
    return MasterSecret.of(bytes);
  }
}
