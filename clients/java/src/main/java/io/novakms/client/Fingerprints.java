package io.novakms.client;

import java.lang.System.Logger.Level;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * The text that stands for a secret in logs. A constant text would silently become a key that
 * everyone knows if an app passed it to a library, so the text is a fingerprint that only this
 * process can compute.
 */
final class Fingerprints {
  private static final int KEY_BYTES = 32;
  private static final int FINGERPRINT_BYTES = 16;
  private static final KeyParameter KEY = randomKey();
  private static final AtomicBoolean HAS_WARNED = new AtomicBoolean();

  private Fingerprints() {}

  /** Returns hex digits that differ for each value and process. The first call logs a warning. */
  static String of(byte[] secret) {
    if (HAS_WARNED.compareAndSet(false, true)) {
      System.getLogger(Value.class.getName())
          .log(
              Level.WARNING,
              "Value.toString() gives a fingerprint that changes with each process, and not the"
                  + " content. Use text() or bytes().");
    }
    HMac mac = new HMac(new SHA256Digest());
    mac.init(KEY);
    mac.update(secret, 0, secret.length);
    byte[] tag = new byte[mac.getMacSize()];
    mac.doFinal(tag, 0);
    return Hex.encode(Arrays.copyOf(tag, FINGERPRINT_BYTES));
  }

  private static KeyParameter randomKey() {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return new KeyParameter(key);
  }
}
