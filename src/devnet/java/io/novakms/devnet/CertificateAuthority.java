package io.novakms.devnet;

import io.novakms.cli.setup.DevelopmentCa;
import io.novakms.cli.setup.TlsIdentity;
import io.novakms.config.Pem;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The authority whose certificates the nodes of one local network show. Its key is in memory only;
 * what it leaves on disk is its certificate, for clients to trust.
 */
public final class CertificateAuthority {
  /** The password of every key store it writes: they hold keys of this machine's nodes only. */
  public static final String PASSWORD = "devnet-only";

  /** The alias of the key in every key store it writes. */
  public static final String ALIAS = "node";

  private static final Duration LIFETIME = Duration.ofDays(30);

  private final DevelopmentCa authority = DevelopmentCa.inMemory("CN=Nova KMS development CA");
  private final X509Certificate certificate = authority.certificate();
  private final Path file;

  private CertificateAuthority(Path file) {
    this.file = file;
  }

  /** A new authority; its certificate is written to {@code file} in PEM. */
  public static CertificateAuthority create(Path file) {
    try {
      CertificateAuthority created = new CertificateAuthority(file);
      Files.writeString(file, created.authority.certificatePem());
      return created;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The PEM file with its certificate. */
  public Path file() {
    return file;
  }

  /** Its own certificate. */
  public X509Certificate certificate() {
    return certificate;
  }

  /**
   * Writes a PKCS#12 key store with a new key and a certificate for {@code localhost} and {@code
   * 127.0.0.1}, under {@link #ALIAS} and {@link #PASSWORD}.
   */
  public void issue(Path keyStoreFile) {
    issue(keyStoreFile, Instant.now().plus(LIFETIME));
  }

  /** Writes such a key store with a certificate that expires at {@code end}. */
  public void issue(Path keyStoreFile, Instant end) {
    try (OutputStream out = Files.newOutputStream(keyStoreFile)) {
      newServer(end, "localhost", "127.0.0.1").store(out, PASSWORD.toCharArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot make certificates", e);
    }
  }

  /** Writes {@code front.key} and {@code front.pem}, its certificate for {@code hosts}. */
  public void issueToFront(Path directory, String... hosts) throws IOException {
    try {
      KeyStore.PrivateKeyEntry entry = newEntry(List.of(hosts), Instant.now().plus(LIFETIME));
      Files.writeString(
          directory.resolve("front.pem"),
          new Pem("CERTIFICATE", entry.getCertificate().getEncoded()).text());
      Files.writeString(
          directory.resolve("front.key"),
          new Pem("PRIVATE KEY", entry.getPrivateKey().getEncoded()).text());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot make certificates", e);
    }
  }

  /**
   * Writes a key store with its certificate, for {@code javax.net.ssl.trustStore}. Java reads it
   * without a password.
   */
  public void writeTrustStore(Path file) {
    try (OutputStream out = Files.newOutputStream(file)) {
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      store.setCertificateEntry("devnet", certificate);
      store.store(out, PASSWORD.toCharArray());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK can't write key stores", e);
    }
  }

  /** For a server with a new key, and a certificate for {@code hosts}. */
  SSLContext servingContext(List<String> hosts) {
    return servingContext(Instant.now().plus(LIFETIME), hosts.toArray(String[]::new));
  }

  /** For a server with a new key, and a certificate for {@code host} that ends at {@code end}. */
  public SSLContext servingContext(String host, Instant end) {
    return servingContext(end, host);
  }

  private SSLContext servingContext(Instant end, String... hosts) {
    try {
      KeyManagerFactory keyManagers =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keyManagers.init(newServer(end, hosts), PASSWORD.toCharArray());
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keyManagers.getKeyManagers(), null, null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JDK cannot do TLS", e);
    }
  }

  /** For clients that trust this authority, and no other. */
  public SSLContext trustingContext() {
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setCertificateEntry("devnet", certificate);
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this JDK cannot do TLS", e);
    }
  }

  /** A key store with a new key, and a certificate for {@code hosts} that ends at {@code end}. */
  private KeyStore newServer(Instant end, String... hosts)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setEntry(
        ALIAS,
        newEntry(List.of(hosts), end),
        new KeyStore.PasswordProtection(PASSWORD.toCharArray()));
    return store;
  }

  private KeyStore.PrivateKeyEntry newEntry(List<String> hosts, Instant end) {
    TlsIdentity issued = authority.issue(hosts, end);
    return new KeyStore.PrivateKeyEntry(
        issued.key(), new X509Certificate[] {issued.certificate(), certificate});
  }
}
