package io.novakms.cli.setup;

import io.novakms.config.KmsConfig;
import io.novakms.config.LoadedConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.NodeSettings;
import io.novakms.model.Hex;
import io.novakms.tee.KeystoreFile;
import io.novakms.tee.TeeKeys;
import io.novakms.tool.SettingsFile;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import io.novakms.wiring.server.RunNote;
import java.net.URI;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The directory of a node outside an enclave, as {@code init} writes and {@code server} reads it.
 */
final class NodeDirectory {
  static final String SETTINGS = "node.env";
  static final String TLS_PROPERTIES = "tls.properties";

  private static final String TLS_STORE = "tls.p12";
  private static final String KEYS = "keys.p12";
  private static final String KEYS_PASSWORD = "KMS_KEYSTORE_PASSWORD";
  private static final Set<String> MANAGED =
      Set.of("IN_ENCLAVE", "KMS_KEYSTORE_FILE", KEYS_PASSWORD, "NODE_PRIVATE_KEY", "HTTPS_PORT");
  private static final int PASSWORD_BYTES = 16;

  private final Path path;
  private final URI url;
  private final Map<String, String> settings = new LinkedHashMap<>();
  private final String settingsText;
  private final KmsConfig config;
  private final List<String> warnings;

  /**
   * Plans a directory, and checks its settings. Nothing is written yet.
   *
   * @param url the URL at which the node serves HTTPS, with its port
   * @param chosen the cluster's settings and the user's
   * @throws ToolException if the directory is in use, or a setting is invalid
   */
  NodeDirectory(Path path, URI url, int healthPort, Map<String, String> chosen) {
    NewDirectory.requireUnused(path);
    for (String name : chosen.keySet()) {
      if (MANAGED.contains(name) || !name.matches("[A-Za-z_]\\w*")) {
        throw new ToolException("--set can't set " + name + ". Edit " + SETTINGS + " afterwards");
      }
    }
    this.path = path;
    this.url = url;
    settings.put("MP_CONFIG_PROFILE", "prod");
    settings.put("IN_ENCLAVE", "false");
    settings.put("HTTPS_PORT", Integer.toString(url.getPort()));
    settings.put("HEALTH_PORT", Integer.toString(healthPort));
    settings.put("KMS_KEYSTORE_FILE", KEYS);
    settings.put(KEYS_PASSWORD, newPassword());
    settings.put("KMS_DATA_DIR", "data");
    settings.put("AUDIT_LOG", "audit/audit.log");
    // The events name apps' keys, so they stay out of the ordinary log.
    settings.put("KMS_AUDIT_STDOUT", "false");
    settings.put("KMS_BOOTSTRAP", "generate");
    settings.put("KMS_CHAIN_GRACE_SECONDS", "3600");
    settings.putAll(chosen);
    this.settingsText =
        settings.entrySet().stream()
            .map(setting -> SettingsFile.line(setting.getKey(), setting.getValue()))
            .collect(Collectors.joining());
    Map<String, String> checked = new LinkedHashMap<>(settings);
    // The loader would look for this file, which is not written yet.
    checked.remove("KMS_CA_FILE", DevelopmentCa.CERTIFICATE);
    LoadedConfig loaded = NodeSettings.load(checked);
    this.config = loaded.config();
    this.warnings =
        loaded.warnings().stream()
            .filter(warning -> chosen.keySet().stream().anyMatch(warning::contains))
            .toList();
  }

  Path path() {
    return path;
  }

  /** Returns the configuration that the node will have. */
  KmsConfig config() {
    return config;
  }

  /** Returns the node's warnings about its settings, such as unknown names. */
  List<String> warnings() {
    return warnings;
  }

  /**
   * Writes the directory, with new keys.
   *
   * @param authorities certificates in PEM that the node trusts besides Java's
   * @return the node's public identity
   */
  IdentityFile write(TlsIdentity tls, Optional<String> authorities) {
    String tlsPassword = newPassword();
    byte[] tlsStore = tls.keyStore(tlsPassword.toCharArray());
    NewDirectory.createForNode(path);
    ToolFiles.createForOwner(
        path.resolve(SETTINGS),
        "# The node's settings: see docs/reference/settings.md.\n" + settingsText);
    ToolFiles.createForOwner(path.resolve(TLS_PROPERTIES), tlsProperties(TLS_STORE, tlsPassword));
    ToolFiles.createForOwner(path.resolve(TLS_STORE), tlsStore);
    authorities.ifPresent(
        pem -> ToolFiles.createForOwner(path.resolve(DevelopmentCa.CERTIFICATE), pem));
    TeeKeys keys =
        new KeystoreFile(
                path.resolve(KEYS), settings.get(KEYS_PASSWORD), CryptoProviders.available())
            .loadOrCreate();
    ToolFiles.createForOwner(
        RunNote.beside(path.resolve(KEYS)),
        RunNote.beforeFirstRun(keys.walletKey().wallet()).bytes());
    IdentityFile identity = IdentityFile.of(keys, Optional.of(url));
    identity.writeInto(path);
    return identity;
  }

  /** Returns the content of {@link #TLS_PROPERTIES}. */
  static String tlsProperties(String keyStore, String password) {
    return "javax.net.ssl.keyStore="
        + keyStore
        + "\njavax.net.ssl.keyStoreType=PKCS12\njavax.net.ssl.keyStorePassword="
        + password
        + "\n";
  }

  static String newPassword() {
    return Hex.encode(CryptoProviders.available().randomBytes(PASSWORD_BYTES));
  }
}
