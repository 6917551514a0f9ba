package io.novakms.transport;

import io.novakms.crypto.KeyStores;
import io.novakms.diagnostics.LogContext;
import java.io.File;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * TLS towards peers and providers of the chain. Trusted are the authorities of Java itself,
 * whatever list of its own the server has; those that the operator named by {@code
 * javax.net.ssl.trustStore}; and those of one file besides. Host names are verified by the HTTP
 * client.
 *
 * @param sockets makes connections
 * @param trust decides on a server's certificate
 */
record ClientTls(SSLSocketFactory sockets, X509TrustManager trust) {
  private static final System.Logger LOG = LogContext.logger("io.novakms.transport");

  private static final String TRUST_STORE = "javax.net.ssl.trustStore";
  private static final Set<String> FILE_TYPES = Set.of("PKCS12", "JKS");

  /** Java reads the first of them that is there. */
  private static final List<String> JAVAS_OWN = List.of("jssecacerts", "cacerts");

  /** A list in PKCS#12 may be encrypted, and this is the password of each JDK's own. */
  private static final String USUAL_PASSWORD = "changeit";

  /**
   * TLS for clients.
   *
   * @param caCertificates {@code KMS_CA_FILE}: certificates in PEM
   * @param isBundled recognizes entries of {@code javax.net.ssl.trustStore} that came with the
   *     server, which are not trusted
   * @throws IllegalArgumentException where the file can't be read, or holds no certificate
   */
  static ClientTls open(Optional<Path> caCertificates, Predicate<X509Certificate> isBundled) {
    Collection<X509Certificate> own = caCertificates.map(CertificateFile::read).orElse(List.of());
    try {
      Set<X509Certificate> all = new LinkedHashSet<>(ofJava());
      Stream.of(ofNamedStore()).filter(isBundled.negate()).forEach(all::add);
      all.addAll(own);
      KeyStore authorities = KeyStores.empty();
      for (X509Certificate authority : all) {
        authorities.setCertificateEntry(Integer.toString(authorities.size()), authority);
      }
      X509TrustManager trust = trusting(authorities);
      SSLContext context = SSLContext.getInstance("TLS", "SunJSSE");
      context.init(null, new TrustManager[] {trust}, null);
      return new ClientTls(context.getSocketFactory(), trust);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JVM offers no usable TLS", e);
    }
  }

  private static X509TrustManager trusting(KeyStore authorities) throws GeneralSecurityException {
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX", "SunJSSE");
    factory.init(authorities);
    return (X509TrustManager) factory.getTrustManagers()[0];
  }

  /**
   * Opens {@code javax.net.ssl.trustStore} as the JDK does. The JDK would leave a file to the first
   * provider of its type, so it gets only the other kinds of store, such as a hardware token.
   */
  private static X509Certificate[] ofNamedStore() throws GeneralSecurityException, IOException {
    String type = System.getProperty(TRUST_STORE + "Type", KeyStore.getDefaultType());
    if (!FILE_TYPES.contains(type.toUpperCase(Locale.ROOT))
        || !System.getProperty(TRUST_STORE + "Provider", "").isEmpty()) {
      return trusting(null).getAcceptedIssuers();
    }
    File file = new File(System.getProperty(TRUST_STORE, ""));
    if (!file.isFile() || !file.canRead()) {
      return new X509Certificate[0];
    }
    String password = System.getProperty(TRUST_STORE + "Password", "");
    char[] secret = password.isEmpty() ? null : password.toCharArray();
    return trusting(KeyStores.read(Files.readAllBytes(file.toPath()), secret)).getAcceptedIssuers();
  }

  /** The authorities of the JDK that runs this node, those included that its operator imported. */
  private static Collection<X509Certificate> ofJava() {
    Path directory = Path.of(System.getProperty("java.home"), "lib", "security");
    Optional<Path> file =
        JAVAS_OWN.stream().map(directory::resolve).filter(Files::isReadable).findFirst();
    if (file.isEmpty()) {
      return List.of();
    }
    try {
      byte[] content = Files.readAllBytes(file.get());
      Collection<X509Certificate> found = certificates(KeyStores.read(content, null));
      return found.isEmpty()
          ? certificates(KeyStores.read(content, USUAL_PASSWORD.toCharArray()))
          : found;
    } catch (GeneralSecurityException | IOException e) {
      LOG.log(
          Level.WARNING,
          "{0} can''t be read, so its authorities are trusted only if another source "
              + "lists them: {1}",
          file.get(),
          e.getClass().getSimpleName());
      return List.of();
    }
  }

  private static Collection<X509Certificate> certificates(KeyStore store)
      throws GeneralSecurityException {
    Set<X509Certificate> found = new LinkedHashSet<>();
    for (String alias : Collections.list(store.aliases())) {
      Certificate certificate = store.getCertificate(alias);
      if (store.isCertificateEntry(alias) && certificate instanceof X509Certificate x509) {
        found.add(x509);
      }
    }
    return found;
  }
}
