package io.novakms.acceptance;

import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.Directories;
import io.novakms.devnet.FreePorts;
import io.novakms.testing.PlainServer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * What a driver sets up.
 *
 * @param javaHome the JDK that runs the server
 * @param directory the server's own, new and empty
 * @param war the application
 * @param tls what it shows to clients
 * @param settings of the application: names and values of environment variables
 */
public record ServerPlan(
    Path javaHome, Path directory, Path war, Tls tls, Map<String, String> settings) {
  /** Takes a copy that can't change. */
  public ServerPlan {
    settings = Map.copyOf(settings);
  }

  /**
   * The operator's key store.
   *
   * @param keyStore a PKCS#12 file with one key, and a certificate for {@code localhost}
   * @param password of the file and of the key
   * @param alias of the key
   */
  public record Tls(Path keyStore, String password, String alias) {}

  /**
   * A plan for a server that is set up and not started: it has a key store, and neither settings
   * nor an application.
   *
   * @param wanted its directory, which is made anew
   */
  static ServerPlan withoutNode(Path wanted) {
    Path directory = ServerDirectories.fresh(wanted);
    Path keyStore = directory.resolve("tls.p12");
    CertificateAuthority.create(directory.resolve("ca.pem")).issue(keyStore);
    return new ServerPlan(
        Jdks.ofThisTest(),
        Directories.make(directory.resolve("server")),
        directory.resolve("none.war"),
        new Tls(keyStore, CertificateAuthority.PASSWORD, CertificateAuthority.ALIAS),
        Map.of());
  }

  /**
   * The same for a server that is started, with a node that is up and has no chain to ask.
   *
   * @param directory made anew
   */
  static ServerPlan withoutChain(Path directory) {
    ServerPlan bare = withoutNode(directory);
    return new ServerPlan(
        bare.javaHome(),
        bare.directory(),
        Path.of(System.getProperty("kms.war")).toAbsolutePath(),
        bare.tls(),
        PlainServer.settings(
            bare.file("keys.p12"),
            Map.of(
                "NODE_URL",
                "http://127.0.0.1:" + FreePorts.next(),
                "NOVA_APP_REGISTRY_ADDRESS",
                "0x5fbdb2315678afecb367f032d93f642f64180aa3",
                "KMS_REGISTRY_ADDRESS",
                "0xe7f1725e7734ce288f8367e1bb143e90bb3f0512",
                "KMS_APP_ID",
                "1",
                "KMS_DATA_DIR",
                "none")));
  }

  /** Returns this plan with the {@code AUDIT_LOG} that a service inherits from its server.env. */
  ServerPlan withAuditLog() {
    Map<String, String> all = new HashMap<>(settings);
    all.put("AUDIT_LOG", file("audit.log").toString());
    return new ServerPlan(javaHome, directory, war, tls, all);
  }

  /** A file in the server's directory. */
  public Path file(String name) {
    return directory.resolve(name);
  }
}
