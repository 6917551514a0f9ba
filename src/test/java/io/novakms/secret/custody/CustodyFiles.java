package io.novakms.secret.custody;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.SecretSharing;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.VerifiedSecret;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestSettings;
import java.math.BigInteger;
import java.time.Duration;
import java.util.Map;

/** Makes custody files, and the custody of a node, for tests. */
public final class CustodyFiles {
  static final CryptoProviders CRYPTO = CryptoProviders.available();
  static final KmsConfig.Chain CHAIN = TestSettings.with(Map.of()).chain();

  static final Duration FRESH = Duration.ofSeconds(45);
  static final Duration OFFERS = Duration.ofSeconds(120);

  public static final ShareKey SHARE_KEY = new ShareKey(tee(), CRYPTO);

  private CustodyFiles() {}

  public static Tee tee() {
    return new KeystoreTee(TeeKeys.generate(CRYPTO), CRYPTO);
  }

  static CustodyFileMaker maker(KmsConfig.Custody settings, Tee tee, ManualTime time) {
    return new CustodyFileMaker(
        settings, CHAIN, () -> BigInteger.valueOf(31_337), tee, CRYPTO, time);
  }

  static CustodyFile make(KmsConfig.Custody settings, VerifiedSecret secret) {
    return maker(settings, tee(), new ManualTime()).make(secret.secret());
  }

  /** The custody of a node whose files {@code tee} signs. */
  public static Custody custody(
      KmsConfig.Custody settings,
      Tee tee,
      MasterSecretHolder holder,
      Runnable onRecovery,
      ManualTime time) {
    return new Custody(
        new Custody.Settings(settings, FRESH, OFFERS),
        maker(settings, tee, time),
        new ShareKey(tee, CRYPTO),
        holder,
        new SecretSharing(CRYPTO),
        onRecovery,
        time,
        time);
  }
}
