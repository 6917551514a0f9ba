package io.novakms.cli.setup;

import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.StringNode;

/** Writes the Secrets that the manifests expect, as YAML documents. */
final class KubernetesSecrets {
  private static final String HEAD =
      """
      ---
      apiVersion: v1
      kind: Secret
      metadata:
        name: %s
        namespace: nova-kms
      type: Opaque
      stringData:
      """;

  private KubernetesSecrets() {}

  /** Returns the secret settings, with a new password for the nodes' key stores. */
  static String ofSettings(PodSettings settings) {
    Map<String, String> values = settings.secrets();
    values.put(PodSettings.KEYS_PASSWORD, NodeDirectory.newPassword());
    return secret("nova-kms-secrets", values);
  }

  /** Returns the backup job's encrypted wallet and its password. */
  static String ofBackupJob(String wallet, String password) {
    return secret("nova-kms-backup", Map.of("key", wallet, "password", password));
  }

  /** Returns the nodes' TLS key store, and the {@code authorities} in PEM that they trust. */
  static String ofTls(TlsIdentity tls, String authorities) {
    String password = NodeDirectory.newPassword();
    Map<String, String> values =
        Map.of(
            NodeDirectory.TLS_PROPERTIES,
            NodeDirectory.tlsProperties("/etc/nova-kms/tls.p12", password),
            "TLS_KEYSTORE_PASSWORD",
            password,
            DevelopmentCa.CERTIFICATE,
            authorities);
    String store = Base64.getEncoder().encodeToString(tls.keyStore(password.toCharArray()));
    return secret("nova-kms-tls", values) + "data:\n  tls.p12: " + store + "\n";
  }

  private static String secret(String name, Map<String, String> values) {
    StringBuilder yaml = new StringBuilder(HEAD.formatted(name));
    // A JSON string is also a YAML string.
    new TreeMap<>(values)
        .forEach((key, value) -> yaml.append("  " + key + ": " + StringNode.valueOf(value) + "\n"));
    return yaml.toString();
  }
}
