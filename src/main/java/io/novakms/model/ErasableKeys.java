package io.novakms.model;

import java.util.Arrays;
import java.util.Optional;

/** The convention by which clients store erasable keys among an app's values. */
public final class ErasableKeys {
  /** The prefix of their names. */
  public static final String PREFIX = "nova-kms/erasable/";

  private static final int SEED_BYTES = 32;

  private ErasableKeys() {}

  /** Returns the seed in a stored {@code value}; empty if it is not a live erasable key. */
  public static Optional<byte[]> seed(byte[] value) {
    return value.length == 1 + SEED_BYTES && value[0] == 1
        ? Optional.of(Arrays.copyOfRange(value, 1, value.length))
        : Optional.empty();
  }

  /** Returns whether {@code value} is the mark that an erasure leaves in place of the key. */
  public static boolean isErased(byte[] value) {
    return value.length == 1 && value[0] == 0;
  }
}
