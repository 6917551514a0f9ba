package io.novakms.client;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;

/** The inputs of a ciphertext's key, apart from the generation and the policy. */
@SuppressWarnings("ArrayRecordComponent")
record KeyInputs(int format, byte[] salt, Optional<String> erasableKey) {
  static final int SALT_BYTES = 32;

  private static final String LABEL = "nova-kms/encrypt/v";
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Returns the inputs for a new message, with a random salt. */
  static KeyInputs random(Optional<String> erasableKey) {
    byte[] salt = new byte[SALT_BYTES];
    RANDOM.nextBytes(salt);
    return new KeyInputs(2, salt, erasableKey);
  }

  /** Returns the derived key's path. It holds the salt because the audit log omits contexts. */
  String path() {
    return LABEL + format + (format == 1 ? "" : "/" + HexFormat.of().formatHex(salt));
  }

  /** Returns the operation that fetches the derived key. */
  Operation<byte[]> derivation(Optional<Policy> policy) {
    return Operation.derive(path(), "", Ciphertexts.KEY_BYTES, policy);
  }

  /** Returns the info for HKDF. */
  byte[] info() {
    return (LABEL + format + erasableKey.orElse("")).getBytes(StandardCharsets.UTF_8);
  }
}
