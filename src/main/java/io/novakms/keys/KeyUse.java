package io.novakms.keys;

import io.novakms.crypto.KeyDerivation;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.model.AppId;
import io.novakms.model.PolicyHash;
import java.util.Optional;

/**
 * A key that an instance wants to derive or sign with.
 *
 * @param name the name of a signing key, or the path of a derived key
 * @param context empty for a signing key
 * @param algorithm empty for a derived key
 */
public record KeyUse(
    AppId app,
    String name,
    String context,
    Optional<SigningAlgorithm> algorithm,
    Optional<PolicyHash> policy,
    int generation) {
  /** The path with which clients probe a node and learn the latest generation. */
  public static final String PROBE_PATH = "nova-kms/version";

  /** The name that stands for the keys of all single messages, whose paths add a slash and salt. */
  public static final String MESSAGE_KEYS = "nova-kms/encrypt/v2";

  /** The path of format 1's only key, which a lock on {@link #MESSAGE_KEYS} also covers. */
  static final String FORMAT_1_KEY = "nova-kms/encrypt/v1";

  /** Returns the name, followed by a colon and the context if that is not empty. */
  public String fullName() {
    return KeyDerivation.info(name, context);
  }

  /** Returns whether this is a client's probe, which is never refused or counted. */
  public boolean isProbe() {
    return algorithm.isEmpty() && name.equals(PROBE_PATH) && context.isEmpty();
  }

  /** Returns whether this is the key of one message that a client encrypts or decrypts. */
  public boolean isMessageKey() {
    return algorithm.isEmpty() && name.startsWith(MESSAGE_KEYS + "/");
  }

  @Override
  public String toString() {
    return "KeyUse[name hidden]";
  }
}
