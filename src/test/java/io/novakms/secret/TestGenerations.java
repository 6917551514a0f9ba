package io.novakms.secret;

import io.novakms.crypto.MasterSecret;
import java.util.Arrays;

/** Rotated secrets for tests. */
public final class TestGenerations {

  private TestGenerations() {}

  /** Returns the secret that {@code TestSecrets.secret(1)} is after {@code rotations} rotations. */
  public static MasterSecret secret(int rotations) {
    byte[] bytes = new byte[MasterSecret.BYTES * (rotations + 1)];
    for (int generation = 0; generation <= rotations; generation++) {
      int from = MasterSecret.BYTES * generation;
      Arrays.fill(bytes, from, from + MasterSecret.BYTES, (byte) (1 + generation));
    }
    return MasterSecret.of(bytes);
  }

  /** Returns the same secret, as if the chain had shown its hash. */
  public static VerifiedSecret verified(int rotations) {
    return TestSecrets.verified(secret(rotations));
  }
}
