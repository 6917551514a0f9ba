package io.novakms.crypto;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.Objects;
import javax.crypto.KeyAgreement;

/** P-384, AES-GCM and HMAC by AWS-LC, through JNI. */
final class Corretto {
  private Corretto() {}

  /**
   * Loads the library.
   *
   * @throws GeneralSecurityException or RuntimeException or LinkageError in many forms, where that
   *     is not possible here
   */
  static Provider load() throws GeneralSecurityException {
    Provider provider = healthyInstance();
    // It can also be built without its library; then it offers nothing.
    KeyAgreement.getInstance("ECDH", provider);
    return provider;
  }

  /** Uses the shared class loader if {@link CryptoProviders#loadFrom} names one. */
  private static Provider healthyInstance() throws GeneralSecurityException {
    ClassLoader context = Thread.currentThread().getContextClassLoader();
    if (context == null
        || !String.valueOf(context.getName()).startsWith(CryptoProviders.SHARED_LOADER)) {
      AmazonCorrettoCryptoProvider own = new AmazonCorrettoCryptoProvider();
      own.assertHealthy();
      return own;
    }
    try {
      Class<?> type = context.loadClass(AmazonCorrettoCryptoProvider.class.getName());
      Provider shared = (Provider) type.getField("INSTANCE").get(null);
      type.getMethod("assertHealthy").invoke(shared);
      return shared;
    } catch (ReflectiveOperationException e) {
      throw new GeneralSecurityException(Objects.requireNonNullElse(e.getCause(), e));
    }
  }
}
