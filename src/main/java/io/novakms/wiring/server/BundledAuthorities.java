package io.novakms.wiring.server;

import io.novakms.crypto.KeyStores;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.Presence;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Recognizes the certificate authorities that came with the server. Payara points {@code
 * javax.net.ssl.trustStore} at a list of its own, which is only as current as the server: Payara 6
 * still lists authorities that have been distrusted since. A node must not trust that list.
 */
final class BundledAuthorities {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");
  private static final String DEFAULT_PASSWORD = "changeit";

  /**
   * The entries that a domain has beyond its template: those of Mozilla's and a JDK's list that
   * Payara's build adds, and the domain's own self-signed certificates.
   */
  private static final Pattern ADDED_BY_PAYARA =
      Pattern.compile("cert_[0-9]+_.*|.* \\[jdk]|s1as|glassfish-instance");

  private BundledAuthorities() {}

  /** Returns a test for entries of {@code javax.net.ssl.trustStore} that no operator chose. */
  static Predicate<X509Certificate> ofThisServer() {
    if (!PayaraProperties.isPayara()) {
      return authority -> false;
    }
    try {
      String configured = PayaraProperties.configured(PayaraProperties.TRUST_STORE);
      if (configured == null) {
        return authority -> true;
      }
      Path ofDomain = Path.of(System.getProperty("com.sun.aas.instanceRoot"), "config/cacerts.p12");
      if (PayaraProperties.isMicro()
          || Presence.of(ofDomain).isEmpty()
          || !Files.isSameFile(Path.of(configured), ofDomain)) {
        return authority -> false;
      }
      Set<Certificate> imported =
          importedInto(
              ofDomain,
              System.getProperty(PayaraProperties.TRUST_STORE + "Password", DEFAULT_PASSWORD),
              Path.of(System.getProperty("com.sun.aas.installRoot")));
      return authority -> !imported.contains(authority);
    } catch (IOException | GeneralSecurityException | RuntimeException e) {
      LOG.log(
          Level.WARNING,
          "the node ignores javax.net.ssl.trustStore, because it cannot tell your authorities from"
              + " those of the server ({0}); name yours in KMS_CA_FILE",
          e.toString());
      return authority -> true;
    }
  }

  /**
   * Returns the certificates that the operator imported into the trust store of a domain of Payara
   * Server.
   *
   * @param installation the server's directory {@code glassfish}, which has the domain template
   */
  static Set<Certificate> importedInto(Path trustStore, String password, Path installation)
      throws IOException, GeneralSecurityException {
    KeyStore domain = KeyStores.read(Files.readAllBytes(trustStore), password.toCharArray());
    KeyStore template;
    try (FileSystem jar =
        FileSystems.newFileSystem(
            installation.resolve("common/templates/gf/appserver-domain.jar"))) {
      byte[] content = Files.readAllBytes(jar.getPath("config/cacerts.p12"));
      template = KeyStores.read(content, DEFAULT_PASSWORD.toCharArray());
    }
    Set<Certificate> imported = new HashSet<>();
    for (String alias : Collections.list(domain.aliases())) {
      if (!template.containsAlias(alias) && !ADDED_BY_PAYARA.matcher(alias).matches()) {
        imported.add(domain.getCertificate(alias));
      }
    }
    return imported;
  }
}
