package io.novakms.crypto;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Provider;
import java.security.UnrecoverableKeyException;
import java.util.Optional;
import javax.crypto.SecretKeyFactory;
import org.bouncycastle.jce.provider.BouncyCastleProvider;

/**
 * Reads key stores, PKCS#12 (RFC 7292) or JKS, whatever the order of the JVM's security providers.
 * {@link Pkcs12Format} writes them, and reads those with secret keys.
 */
public final class KeyStores {
  private KeyStores() {}

  /** Returns an empty key store for use in memory. What it writes depends on the providers. */
  public static KeyStore empty() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12", "SUN");
    store.load(null, null);
    return store;
  }

  /**
   * What {@code file} holds.
   *
   * @param password null reads only the certificates that are not encrypted
   * @throws IOException where it is none, or damaged, or {@linkplain #isOfPassword the password} is
   *     another
   */
  public static KeyStore read(byte[] file, char[] password)
      throws GeneralSecurityException, IOException {
    Optional<KeyStore> read =
        password == null || canJdkDecrypt() ? Optional.empty() : readWithoutJdk(file, password);
    // It reads JKS under this name, too.
    return read.isPresent()
        ? read.get()
        : load(KeyStore.getInstance("PKCS12", "SUN"), file, password);
  }

  /**
   * The JDK's key store lets the first provider encode the password, and needs its own encoding.
   */
  private static boolean canJdkDecrypt() throws GeneralSecurityException {
    return SecretKeyFactory.getInstance("PBE").getProvider().getName().equals("SunJCE");
  }

  /** Returns empty for every failure, which the JDK's key store then explains or overcomes. */
  private static Optional<KeyStore> readWithoutJdk(byte[] file, char[] password) {
    try {
      return Optional.of(load(KeyStore.getInstance("PKCS12", Bundled.PROVIDER), file, password));
    } catch (GeneralSecurityException | IOException | RuntimeException e) {
      return Optional.empty();
    }
  }

  private static KeyStore load(KeyStore store, byte[] file, char[] password)
      throws GeneralSecurityException, IOException {
    store.load(new ByteArrayInputStream(file), password);
    return store;
  }

  /** Whether a store, or a key in it, did not open since the password is another. */
  public static boolean isOfPassword(Exception why) {
    return why instanceof UnrecoverableKeyException
        || why.getCause() instanceof UnrecoverableKeyException;
  }

  /** Holds a provider that is slow to create and rarely needed. */
  private static final class Bundled {
    static final Provider PROVIDER = new BouncyCastleProvider();
  }
}
