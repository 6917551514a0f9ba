package io.novakms.crypto;

import io.novakms.diagnostics.LogContext;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Provider;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.KeyAgreement;
import javax.crypto.Mac;
import org.bouncycastle.jce.provider.BouncyCastleProvider;

/**
 * Which libraries do the arithmetic. The native ones are several times faster; where one of them
 * can't be loaded, Bouncy Castle gives the same answers. A node always names the provider that it
 * asks, and none is ever installed in the JVM, which belongs to the server and its other
 * applications.
 *
 * <p>Keys and nonces come from the operating system's random numbers, unless {@link #withRandom}
 * names another source: the world of a node does. Where a native library makes a key pair, it takes
 * its own.
 *
 * <p>Immutable, and holds no per-thread state.
 */
public final class CryptoProviders {
  /** How the name of a class loader for {@link #loadFrom} begins. */
  public static final String SHARED_LOADER = "nova-kms-shared-";

  private static final System.Logger LOG = LogContext.logger("io.novakms.crypto");

  /** Empty for the JDK's own providers. */
  private final Optional<Provider> provider;

  private final Secp256k1 secp256k1;
  private final SecureRandom random;

  private CryptoProviders(Optional<Provider> provider, Secp256k1 secp256k1, SecureRandom random) {
    this.provider = provider;
    this.secp256k1 = secp256k1;
    this.random = random;
  }

  /** The fastest libraries that load here: each native one, or else Bouncy Castle in its place. */
  public static CryptoProviders available() {
    return Detected.INSTANCE;
  }

  /**
   * Makes {@link #available} take Corretto from {@code shared}, a class loader that outlives the
   * application. Has no effect after the first use of that method.
   */
  public static void loadFrom(ClassLoader shared) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(shared);
    try {
      available();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /**
   * Returns the JDK's own P-384, AES and HMAC, for a process that makes a few requests. Loading and
   * testing the native library would take longer than all of its work.
   */
  public static CryptoProviders quickToLoad() {
    return QuickToLoad.INSTANCE;
  }

  /**
   * What {@code provider} and {@code secp256k1} give, or else Bouncy Castle in the place of the one
   * that fails. A native library fails in many ways: it is missing for this platform, the temporary
   * directory forbids execution, or another class loader already holds it.
   */
  static CryptoProviders choose(Callable<Provider> provider, Callable<Secp256k1> secp256k1) {
    return new CryptoProviders(
        Optional.of(firstThatLoads("P-384 and AES", provider, BouncyCastleProvider::new)),
        firstThatLoads("secp256k1", secp256k1, BouncyCastleSecp256k1::new),
        new SecureRandom());
  }

  /** The same libraries, with another source of keys and nonces. */
  public CryptoProviders withRandom(SecureRandom other) {
    return new CryptoProviders(provider, secp256k1, other);
  }

  /** Where fresh keys and nonces come from. */
  public SecureRandom random() {
    return random;
  }

  /** Returns {@code count} fresh bytes from {@link #random}. */
  public byte[] randomBytes(int count) {
    byte[] bytes = new byte[count];
    random.nextBytes(bytes);
    return bytes;
  }

  /** The names of the libraries in use, for the log and the status page. */
  public String description() {
    return providerName() + ", " + secp256k1Name();
  }

  /** The library for P-384, AES and HMAC, with its version. */
  public String providerName() {
    return provider.map(named -> named.getName() + " " + named.getVersionStr()).orElse("JDK");
  }

  /** Whether that library is native code, which is several times faster. */
  public boolean isProviderNative() {
    return provider.filter(named -> !(named instanceof BouncyCastleProvider)).isPresent();
  }

  /** The library for secp256k1. */
  public String secp256k1Name() {
    return isSecp256k1Native() ? "libsecp256k1" : "Bouncy Castle secp256k1";
  }

  /** Whether that library is native code, which is many times faster. */
  public boolean isSecp256k1Native() {
    return !(secp256k1 instanceof BouncyCastleSecp256k1);
  }

  Secp256k1 secp256k1() {
    return secp256k1;
  }

  Cipher aesGcm() {
    return instance("AES/GCM/NoPadding", Cipher::getInstance, Cipher::getInstance);
  }

  Mac hmacSha256() {
    return instance("HmacSHA256", Mac::getInstance, Mac::getInstance);
  }

  MessageDigest sha256() {
    return instance("SHA-256", MessageDigest::getInstance, MessageDigest::getInstance);
  }

  KeyAgreement ecdh() {
    return instance("ECDH", KeyAgreement::getInstance, KeyAgreement::getInstance);
  }

  KeyFactory ecKeys() {
    return instance("EC", KeyFactory::getInstance, KeyFactory::getInstance);
  }

  KeyPairGenerator ecKeyPairs() {
    return instance("EC", KeyPairGenerator::getInstance, KeyPairGenerator::getInstance);
  }

  private <T> T instance(String algorithm, OfJdk<T> ofJdk, OfProvider<T> ofProvider) {
    try {
      return provider.isPresent()
          ? ofProvider.get(algorithm, provider.get())
          : ofJdk.get(algorithm);
    } catch (GeneralSecurityException | RuntimeException e) {
      throw new IllegalStateException("the crypto provider lacks an algorithm of the protocol", e);
    }
  }

  private interface OfJdk<T> {
    T get(String algorithm) throws GeneralSecurityException;
  }

  private interface OfProvider<T> {
    T get(String algorithm, Provider provider) throws GeneralSecurityException;
  }

  private static <T> T firstThatLoads(String what, Callable<T> nativeOne, Supplier<T> portableOne) {
    try {
      return nativeOne.call();
    } catch (Exception | LinkageError e) {
      LOG.log(
          System.Logger.Level.WARNING,
          "No native library for {0} ({1}): using Bouncy Castle, which is several times "
              + "slower.",
          what,
          e.toString());
      return portableOne.get();
    }
  }

  private static CryptoProviders withJdk() {
    return new CryptoProviders(
        Optional.empty(),
        firstThatLoads("secp256k1", () -> LibSecp256k1.load(), BouncyCastleSecp256k1::new),
        new SecureRandom());
  }

  private static final class QuickToLoad {
    static final CryptoProviders INSTANCE = withJdk();
  }

  /** Loaded on first use, once: a library can be loaded once by one class loader. */
  private static final class Detected {
    // Lambdas, not method references: those would link the native libraries' classes here, where
    // their absence is not caught.
    static final CryptoProviders INSTANCE =
        choose(() -> Corretto.load(), () -> LibSecp256k1.load());

    static {
      LOG.log(System.Logger.Level.INFO, "cryptography: {0}", INSTANCE.description());
    }
  }
}
