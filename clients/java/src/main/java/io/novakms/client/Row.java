package io.novakms.client;

import java.util.Objects;
import java.util.Optional;

/**
 * A plaintext for {@link NovaKms#encryptMany}, or a ciphertext for {@link NovaKms#decryptMany}. It
 * does not copy its arrays, so do not change them until the call returns.
 */
public final class Row {
  private final byte[] data;
  private final byte[] associatedData;
  private final Optional<String> erasableKey;

  private Row(byte[] data, byte[] associatedData, Optional<String> erasableKey) {
    this.data = Objects.requireNonNull(data, "data");
    this.associatedData = associatedData;
    this.erasableKey = erasableKey;
  }

  /** Returns a row without associated data. */
  public static Row of(byte[] data) {
    return of(data, new byte[0]);
  }

  /** Returns a row with context that is authenticated but not stored, such as its id. */
  public static Row of(byte[] data, byte[] associatedData) {
    return new Row(data, associatedData, Optional.empty());
  }

  /** Returns this row with an erasable key, which replaces any key that the client names. */
  public Row withErasableKey(String name) {
    return new Row(data, associatedData, Optional.of(ErasableKeys.checked(name)));
  }

  byte[] data() {
    return data;
  }

  byte[] associatedData() {
    return associatedData;
  }

  Optional<String> erasableKey() {
    return erasableKey;
  }

  /** Returns the client whose single calls use this row's erasable key. */
  NovaKms clientOf(NovaKms kms) {
    return erasableKey.map(kms::withErasableKey).orElse(kms);
  }
}
