package io.novakms.devnet;

import io.novakms.config.MemoryFileSystem;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.tee.KeystoreFile;
import io.novakms.tool.SettingsFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;

/**
 * A node's directory from {@code nova-kms init}. On WildFly and Payara Server, its node listens on
 * 127.0.0.1 only.
 *
 * @param launch its name, directory, WAR and log
 * @param httpsPort the port at which it serves
 * @param managementPort the port of the server's administration
 */
record InitializedNode(NodeLaunch launch, int httpsPort, int managementPort) {
  /** The settings that {@code init} takes from the cluster's file. */
  private static final List<String> OF_CLUSTER =
      List.of("NODE_URL", "NOVA_APP_REGISTRY_ADDRESS", "KMS_REGISTRY_ADDRESS", "KMS_APP_ID");

  private static final Duration POLL = Duration.ofMillis(200);

  /** Runs {@code nova-kms init} with a certificate of {@code authority}. */
  static InitializedNode create(
      NodeLaunch launch, ServerKind kind, CertificateAuthority authority) {
    InitializedNode node = new InitializedNode(launch, FreePorts.next(), FreePorts.next());
    Path inputs = Directories.make(node.directory().resolveSibling(launch.name() + "-init"));
    Map<String, String> settings = new TreeMap<>(launch.settings());
    StringBuilder cluster = new StringBuilder();
    OF_CLUSTER.forEach(name -> cluster.append(SettingsFile.line(name, settings.remove(name))));
    try {
      Files.writeString(inputs.resolve("cluster.env"), cluster);
      authority.issueToFront(inputs, "localhost", "127.0.0.1");
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write in " + inputs, e);
    }
    // nova-kms server refuses this setting, because Payara Micro does not follow it.
    if (kind != ServerKind.PAYARA_MICRO) {
      settings.put("HTTPS_ADDRESS", "127.0.0.1");
    }
    settings.put("MANAGEMENT_PORT", Integer.toString(node.managementPort()));
    settings.put("JMX_PORT", Integer.toString(FreePorts.next()));
    settings.putIfAbsent("KMS_CUSTODIANS", "none");
    if (MemoryFileSystem.holds(node.directory())) {
      settings.put("KMS_ALLOW_TMPFS", "true");
    }
    settings.put("KMS_WARM_UP_SECONDS", "0");
    List<Object> init = new ArrayList<>(List.of(node.command(), "init", node.directory()));
    init.add("--settings=" + inputs.resolve("cluster.env"));
    init.add("--cert=" + inputs.resolve("front.pem"));
    init.add("--cert-key=" + inputs.resolve("front.key"));
    init.add("--port=" + node.httpsPort());
    init.add("--health-port=" + FreePorts.next());
    settings.forEach((name, value) -> init.add("--set=" + name + "=" + value));
    Programs.run(Programs.of(inputs.resolve("init.log"), init.toArray()));
    return node;
  }

  Path directory() {
    return launch.directory();
  }

  /** Returns the {@code nova-kms} command that was built with the WAR. */
  Path command() {
    return launch.war().resolveSibling("bin").resolve("nova-kms");
  }

  /** Returns the keys that {@code init} has created. */
  CapsuleIdentity identity() {
    Map<String, String> settings = SettingsFile.read(directory().resolve("node.env"));
    KeystoreFile keys =
        new KeystoreFile(
            directory().resolve(settings.get("KMS_KEYSTORE_FILE")),
            settings.get("KMS_KEYSTORE_PASSWORD"),
            CryptoProviders.available());
    return CapsuleIdentity.of(keys.loadOrCreate());
  }

  /** Returns a command whose output goes to the node's log, and that runs outside the directory. */
  ProcessBuilder program(Object... words) {
    return Programs.of(launch.log(), words).directory(directory().getParent().toFile());
  }

  /** Returns the length of the log, from which {@link #awaitInLog} can search. */
  long logLength() {
    return launch.log().toFile().length();
  }

  /**
   * Waits until the log has {@code text} after its first {@code skipped} bytes.
   *
   * @throws DevnetException if {@code launcher} ends first, or the deadline passes
   */
  void awaitInLog(Process launcher, long skipped, String text) {
    long deadline = System.nanoTime() + Programs.DEADLINE.toNanos();
    while (log().indexOf(text, (int) skipped) < 0) {
      if (!launcher.isAlive() || System.nanoTime() - deadline > 0) {
        throw new DevnetException(
            "the server of " + launch.name() + " did not start; see " + launch.log());
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private String log() {
    try {
      return Files.readString(launch.log(), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + launch.log(), e);
    }
  }
}
