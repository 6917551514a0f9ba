package io.novakms.model;

/** The convention by which clients store erasable keys among an app's values. */
public final class ErasableKeys {
  /** The prefix of their names. */
  public static final String PREFIX = "nova-kms/erasable/";

  private ErasableKeys() {}

  /** Returns whether {@code value} is the mark that an erasure leaves in place of the key. */
  public static boolean isErased(byte[] value) {
    return value.length == 1 && value[0] == 0;
  }
}
