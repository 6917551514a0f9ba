package io.novakms.crypto;

import static io.novakms.crypto.Providers.filled;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which libraries are used, and what happens where the native ones don't load. */
class CryptoProvidersTest {
  private static final String PORTABLE = Providers.portable().description();

  @Test
  void jdkAgreesOnTheSameSecretAsTheNativeLibrary() {
    P384 ofJdk = new P384(CryptoProviders.quickToLoad());
    P384 ofLibrary = new P384(CryptoProviders.available());
    P384KeyPair caller = ofJdk.generate();
    P384KeyPair node = ofLibrary.generate();

    assertThat(ofJdk.agree(caller, node.publicKey()))
        .isEqualTo(ofLibrary.agree(node, caller.publicKey()));
  }

  @Test
  void nativeLibrariesAreUsedWhereTheyLoad() {
    assertThat(CryptoProviders.available().description())
        .startsWith("AmazonCorrettoCryptoProvider 2.5.0")
        .endsWith("libsecp256k1");
  }

  @Test
  void portableLibrariesAreBouncyCastle() {
    assertThat(PORTABLE).matches("BC 1\\.\\d+, Bouncy Castle secp256k1");
  }

  @ParameterizedTest
  @MethodSource("failures")
  void bouncyCastleStandsInForWhatDoesNotLoad(Throwable failure) {
    Callable<Object> failing =
        () -> {
          if (failure instanceof Error error) {
            throw error;
          }
          throw (Exception) failure;
        };
    CryptoProviders providers =
        CryptoProviders.choose(() -> (Provider) failing.call(), () -> (Secp256k1) failing.call());

    assertThat(providers.description()).isEqualTo(PORTABLE);
    assertThat(MasterSecret.of(filled(7), providers).keys().syncMac()).isNotNull();
    assertThat(WalletKey.generate(providers).wallet()).isNotNull();
  }

  static Stream<Throwable> failures() {
    return Stream.of(
        new UnsatisfiedLinkError("no such library in java.library.path"),
        new UnsatisfiedLinkError("already loaded in another classloader"),
        new NoClassDefFoundError("fr/acinq/secp256k1/Secp256k1"),
        new ExceptionInInitializerError(new NullPointerException()),
        new IllegalStateException("its self-test fails"),
        new GeneralSecurityException("no ECDH"));
  }

  @Test
  void oneMissingLibraryLeavesTheOtherInUse() {
    CryptoProviders providers =
        CryptoProviders.choose(
            () -> {
              throw new UnsatisfiedLinkError();
            },
            LibSecp256k1::load);

    assertThat(providers.description()).startsWith("BC ").endsWith(", libsecp256k1");
  }

  @Test
  void noProviderIsInstalledInTheJvm() {
    // Another library in this JVM may have installed Bouncy Castle; this one adds nothing.
    Provider[] before = Security.getProviders();
    new P384(CryptoProviders.available()).generate();
    new P384(Providers.portable()).generate();

    assertThat(Security.getProviders()).containsExactly(before);
    assertThat(Security.getProvider("AmazonCorrettoCryptoProvider")).isNull();
  }

  /** As where a server has the application deployed twice, or redeploys it. */
  @Test
  void twoDeploymentsInOneJvmBothWork() throws Exception {
    try (URLClassLoader first = deployment(jar -> true);
        URLClassLoader second = deployment(jar -> true)) {
      String hash = hashIn(first);

      assertThat(hashIn(second)).isEqualTo(hash);
      assertThat(hash).isEqualTo(MasterSecret.of(filled(7)).hash().toString());
    }
  }

  @Test
  void deploymentWithoutTheNativeLibrariesWorks() throws Exception {
    Predicate<String> portable =
        jar -> !jar.contains("secp256k1") && !jar.contains("AmazonCorretto");
    try (URLClassLoader loader = deployment(portable)) {
      assertThat(descriptionIn(loader)).isEqualTo(PORTABLE);
      assertThat(hashIn(loader)).isEqualTo(MasterSecret.of(filled(7)).hash().toString());
    }
  }

  private static URLClassLoader deployment(Predicate<String> jars) throws MalformedURLException {
    List<URL> urls = new ArrayList<>();
    for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (jars.test(path)) {
        urls.add(new File(path).toURI().toURL());
      }
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  private static String descriptionIn(ClassLoader loader) throws ReflectiveOperationException {
    Class<?> providers = loader.loadClass(CryptoProviders.class.getName());
    Object available = providers.getMethod("available").invoke(null);
    return (String) providers.getMethod("description").invoke(available);
  }

  private static String hashIn(ClassLoader loader) throws ReflectiveOperationException {
    assertThat(descriptionIn(loader)).isNotEmpty();
    Class<?> type = loader.loadClass(MasterSecret.class.getName());
    Object secret = type.getMethod("of", byte[].class).invoke(null, (Object) filled(7));
    Method keys = type.getMethod("keys");
    assertThat(keys.invoke(secret)).hasToString("(hidden)");
    return type.getMethod("hash").invoke(secret).toString();
  }
}
