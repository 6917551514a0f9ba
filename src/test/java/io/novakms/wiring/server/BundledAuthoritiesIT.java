package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.CertificateAuthority;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which entries of a trust store a node accepts, with the files of a real Payara Server. */
class BundledAuthoritiesIT {
  private static final char[] PASSWORD = "changeit".toCharArray();
  private static final Path INSTALLATION =
      Path.of(System.getProperty("payara.server.home", "target/server/payara6"), "glassfish");

  private final List<X509Certificate> shipped = new ArrayList<>();

  @TempDir private Path domain;
  private Path trustStore;
  private X509Certificate imported;

  @BeforeEach
  void importAnAuthorityIntoACopyOfTheDomainsTrustStore() throws Exception {
    KeyStore store =
        KeyStore.getInstance(
            INSTALLATION.resolve("domains/domain1/config/cacerts.p12").toFile(), PASSWORD);
    for (String alias : Collections.list(store.aliases())) {
      shipped.add((X509Certificate) store.getCertificate(alias));
    }
    imported = CertificateAuthority.create(domain.resolve("ca.pem")).certificate();
    store.setCertificateEntry("company", imported);
    trustStore = Files.createDirectory(domain.resolve("config")).resolve("cacerts.p12");
    try (OutputStream out = Files.newOutputStream(trustStore)) {
      store.store(out, PASSWORD);
    }
  }

  @Test
  void onlyImportedEntriesOfTheDomainsTrustStoreAreTheOperators() {
    Predicate<X509Certificate> isBundled = onPayaraServer(INSTALLATION, trustStore);

    assertThat(shipped)
        .anyMatch(one -> one.getSubjectX500Principal().getName().contains("AAA Certificate"))
        .allMatch(isBundled);
    assertThat(isBundled).rejects(imported);
  }

  @Test
  void everyEntryOfAnotherTrustStoreIsTheOperators() throws Exception {
    Path own = Files.copy(trustStore, domain.resolve("own.p12"));

    assertThat(shipped).noneMatch(onPayaraServer(INSTALLATION, own));
  }

  @Test
  void noEntryIsTrustedIfTheServersOwnListIsUnknown() {
    assertThat(onPayaraServer(domain, trustStore)).accepts(imported, shipped.get(0));
  }

  private Predicate<X509Certificate> onPayaraServer(Path installation, Path named) {
    Properties before = (Properties) System.getProperties().clone();
    System.getProperties()
        .putAll(
            Map.of(
                "com.sun.aas.instanceRoot", domain.toString(),
                "com.sun.aas.installRoot", installation.toString(),
                "javax.net.ssl.trustStore", named.toString()));
    try {
      return BundledAuthorities.ofThisServer();
    } finally {
      System.setProperties(before);
    }
  }
}
