package io.novakms.crypto;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.SecretKey;

/** The key of one app's stored values (protocol, section 3). Never printed. */
public final class DataKey {
  private static final byte[] NONCE_LABEL = "nova-kms:value-nonce".getBytes(StandardCharsets.UTF_8);

  private final SecretKey key;
  private final SecretKey nonceKey;
  private final Supplier<Optional<DataKey>> previous;

  DataKey(byte[] bytes, Supplier<Optional<DataKey>> previous) {
    this.previous = previous;
    this.key = Aes256Gcm.key(bytes);
    this.nonceKey = Wipe.after(Sha256.of(NONCE_LABEL, bytes), Hkdf::hmacKey);
  }

  /** Returns the key from which synthetic nonces are computed. */
  SecretKey nonceKey() {
    return nonceKey;
  }

  /** Returns the same app's key in the generation before; empty in generation 0. */
  Optional<DataKey> previous() {
    return previous.get();
  }

  SecretKey secret() {
    return key;
  }

  @Override
  public String toString() {
    return "(hidden)";
  }
}
