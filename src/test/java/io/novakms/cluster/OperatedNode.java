package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.Directories;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.NodeContact;
import io.novakms.devnet.NodeProbe;
import io.novakms.devnet.OrphanGuard;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.testing.ControlTool;
import io.novakms.testing.PlainServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A node outside an enclave on Payara Micro, whose operator does what the manual of its release
 * says. Its directory has the settings, the keys and the data; WAR and {@code server-config} are
 * those of whichever release is installed.
 */
final class OperatedNode implements AutoCloseable {
  private static final long STOP_SECONDS = 60;
  private static final String USER = "operator";
  private static final String ON_LOOPBACK =
      "\nset configs.config.server-config.network-config.network-listeners.network-listener"
          + ".https-listener.address=127.0.0.1\n";

  private final Path directory;
  private final Devnet devnet;
  private final NodeProbe probe;
  private final int port = FreePorts.next();
  private final int healthPort = FreePorts.next();
  private final int jmxPort = FreePorts.next();
  private Release release;
  private Process process;

  /** Makes its directory, with {@code settings} and a certificate. */
  OperatedNode(Path directory, Devnet devnet, Map<String, String> settings) {
    this.directory = Directories.make(directory).toAbsolutePath();
    this.devnet = devnet;
    this.probe = new NodeProbe(devnet.certificateAuthority());
    Map<String, String> all = new TreeMap<>(settings);
    all.put("HEALTH_PORT", Integer.toString(healthPort));
    all.put("JMX_PORT", Integer.toString(jmxPort));
    devnet.certificateAuthority().issue(file("tls.p12"));
    write("node.env", lines(all));
    write(
        "tls.properties",
        lines(
            Map.of(
                "javax.net.ssl.keyStore",
                file("tls.p12").toString(),
                "javax.net.ssl.keyStoreType",
                "PKCS12",
                "javax.net.ssl.keyStorePassword",
                CertificateAuthority.PASSWORD)));
  }

  /** What a node outside an enclave needs, whose files are in {@code directory}. */
  static Map<String, String> settings(Devnet devnet, Path directory) {
    return PlainServer.settings(
        directory.resolve("nova-kms.p12"),
        Map.ofEntries(
            Map.entry("KMS_DATA_DIR", directory.resolve("data").toString()),
            Map.entry("KMS_BOOTSTRAP", "generate"),
            Map.entry("KMS_CA_FILE", devnet.certificateAuthority().file().toString()),
            Map.entry("KMS_ALLOW_PRIVATE_PEERS", "true"),
            Map.entry("NODE_URL", devnet.chain().rpc().url().toString()),
            Map.entry(
                "NOVA_APP_REGISTRY_ADDRESS", devnet.chain().appRegistry().address().address()),
            Map.entry("KMS_REGISTRY_ADDRESS", devnet.chain().kmsRegistry().address().address()),
            Map.entry("KMS_APP_ID", devnet.chain().kmsAppId().toString()),
            Map.entry("KMS_NODE_TICK_SECONDS", "2"),
            Map.entry("KMS_GATE_LEASE_SECONDS", "20"),
            Map.entry("PEER_CACHE_TTL_SECONDS", "5"),
            Map.entry("SYNC_INTERVAL_SECONDS", "2"),
            Map.entry("RATE_LIMIT_PER_MINUTE", "1000000"),
            Map.entry("NONCE_RATE_LIMIT_PER_MINUTE", "1000000")));
  }

  /** Puts the files of {@code next} in the place of those that are there. */
  void install(Release next) {
    release = next;
    try {
      Files.copy(next.war(), file("nova-kms.war"), StandardCopyOption.REPLACE_EXISTING);
      Path config = file("server-config");
      Directories.delete(config);
      Directories.copy(next.files().resolve("server-config"), config);
      // Several nodes are on one machine, and nobody else is to reach them.
      Path jmx = config.resolve("payara").resolve("micro-jmx.properties");
      Files.writeString(jmx, Files.readString(jmx).replace("=8686", "=" + jmxPort));
      Path preBoot = config.resolve("payara").resolve("micro-preboot.asadmin");
      Files.writeString(
          preBoot,
          Files.readString(preBoot).replace("port=8081", "port=" + healthPort) + ON_LOOPBACK);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts it by the commands of the manual; returns before it listens. */
  void start() {
    String commands =
        release
            .microCommands()
            // It is prepared already, once for all tests.
            .replaceAll("(?m)^\\S*prepare-micro\\.sh.*$", "")
            .replaceAll("(?m)^(java|\\S*start-micro\\.sh) ", "exec $1 ")
            .replace("/var/lib/nova-kms", directory.toString())
            .replace("/etc/nova-kms", directory.toString())
            .replace("--sslcert nova-kms", "--sslcert " + CertificateAuthority.ALIAS)
            .replace("443", Integer.toString(port))
            .replace("-jar payara-micro.jar", "-jar " + release.server())
            .replace("-Xmx1g", "-Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1");
    process = shell(commands);
  }

  /** Starts it with this build's {@code nova-kms server}; returns before it listens. */
  void serve() {
    renameTlsKey("nova-kms");
    launch(
        "echo HTTPS_PORT=%d >> node.env; cd ..; exec '%s' server '%s' --heap 384m %s"
            .formatted(
                port, command(), directory.getFileName(), "--java-option=-XX:TieredStopAtLevel=1"));
  }

  /** Returns what {@code nova-kms node status} prints for the wallet in the file {@code key}. */
  String statusFor(Path key) throws IOException {
    ProcessBuilder status =
        new ProcessBuilder(
                command(),
                "node",
                "status",
                "--unregistered",
                "--node",
                url().toString(),
                "--key",
                key.toString())
            .redirectErrorStream(true);
    status.environment().put("JAVA_HOME", System.getProperty("java.home"));
    status.environment().put("KMS_CA_FILE", devnet.certificateAuthority().file().toString());
    return new String(status.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  /** Returns the number of its latest tick that has ended. */
  long ticks() {
    return probe.json(url(), "/console/state").orElseThrow().at("/ticks/last/number").asLong();
  }

  /** Returns its log so far. */
  String log() {
    try {
      return new String(Files.readAllBytes(file("node.log")), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void renameTlsKey(String alias) {
    char[] password = CertificateAuthority.PASSWORD.toCharArray();
    KeyStore.PasswordProtection protection = new KeyStore.PasswordProtection(password);
    try {
      KeyStore store = KeyStore.getInstance(file("tls.p12").toFile(), password);
      store.setEntry(alias, store.getEntry(CertificateAuthority.ALIAS, protection), protection);
      store.deleteEntry(CertificateAuthority.ALIAS);
      try (OutputStream out = Files.newOutputStream(file("tls.p12"))) {
        store.store(out, password);
      }
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String command() {
    return Release.present().command().toString();
  }

  /** Returns the port at which it serves. */
  int port() {
    return port;
  }

  /** Writes a certificate and its key to {@code front.pem} and {@code front.key}. */
  void issuePemFiles() {
    try {
      devnet.certificateAuthority().issueToFront(directory, "localhost", "127.0.0.1");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs shell commands in its directory, which must all succeed. */
  void run(String commands) {
    Process shell = shell(commands);
    assertThat(shell.onExit()).succeedsWithin(Clusters.DEADLINE);
    OrphanGuard.ofThisJvm().drop(shell.toHandle());
    assertThat(shell.exitValue()).as("%s; see %s", commands, file("node.log")).isZero();
  }

  /** Starts it with shell commands, of which the last becomes the server's process. */
  void launch(String commands) {
    process = shell(commands);
  }

  private Process shell(String commands) {
    String java = System.getProperty("java.home");
    ProcessBuilder builder =
        new ProcessBuilder("sh", "-ec", commands)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(file("node.log").toFile()));
    Map<String, String> environment = builder.environment();
    environment.keySet().retainAll(Arrays.asList("PATH", "HOME", "LANG", "LC_ALL", "TMPDIR"));
    environment.merge("PATH", "", (path, none) -> Path.of(java, "bin") + ":" + path);
    environment.put("JAVA_HOME", java);
    try {
      Process shell = builder.start();
      OrphanGuard.ofThisJvm().add(shell.toHandle());
      return shell;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops it as systemd does, and waits for its end. */
  void stop() {
    if (process == null) {
      return;
    }
    process.destroy();
    try {
      if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
        throw new IllegalStateException("the node does not end; see " + file("node.log"));
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    } finally {
      OrphanGuard.ofThisJvm().drop(process.toHandle());
    }
  }

  /** Kills {@code nodes} at the same moment, as {@code kill -9} does, and waits for their end. */
  static void killAll(List<OperatedNode> nodes) {
    nodes.forEach(node -> node.process.destroyForcibly());
    for (OperatedNode node : nodes) {
      await().atMost(Clusters.DEADLINE).until(() -> !node.process.isAlive());
      OrphanGuard.ofThisJvm().drop(node.process.toHandle());
    }
  }

  /** Registers it with the keys that it has, on {@code version}. */
  void register(BigInteger version) {
    NodeContact now = contact();
    devnet
        .chain()
        .registerInstance(
            devnet.chain().kmsAppId(),
            version,
            DevChain.NewInstance.verified(now.wallet(), url().toString(), now.publicKey().spki()));
    devnet.chain().fund(now.wallet(), DevChain.ONE_ETHER);
  }

  /** Runs the present {@code NodeControl.java} on it. */
  ControlTool.Run control(ControlTool tool, String... command) {
    return tool.run(
        Map.of("KMS_JMX_PASSWORD", password()),
        Stream.concat(
                Stream.of("--url", "localhost:" + jmxPort, "--user", USER), Stream.of(command))
            .toArray(String[]::new));
  }

  /** Returns the password that {@code start-micro.sh} has made. */
  private String password() {
    Path made = file("payara-micro.operator").resolve("password");
    try {
      return Files.readString(made).strip().substring((USER + " ").length());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Whether {@code GET /health} answers 200. */
  boolean isHealthy() {
    return probe.code(url(), "/health").equals(Optional.of(200));
  }

  /** What {@code GET /status} answers, once it does. */
  JsonNode status() {
    return await()
        .atMost(Clusters.DEADLINE)
        .until(() -> probe.json(url(), "/status"), Optional::isPresent)
        .orElseThrow();
  }

  /** How apps know it, once it says who it is. */
  NodeContact contact() {
    JsonNode node = status().path("node");
    return new NodeContact(
        url(),
        Wallet.parse(node.path("tee_wallet").asString()),
        TeePublicKey.parse(node.path("tee_pubkey").asString()),
        node.path("protocol").toString().contains("bound_answer"));
  }

  /** What it is called. */
  @Override
  public String toString() {
    return directory.getFileName() + (release == null ? "" : " (" + release.name() + ")");
  }

  @Override
  public void close() {
    stop();
  }

  private URI url() {
    return URI.create("https://localhost:" + port);
  }

  Path file(String name) {
    return directory.resolve(name);
  }

  private static String lines(Map<String, String> values) {
    return values.entrySet().stream()
        .map(value -> value.getKey() + "=" + value.getValue())
        .collect(Collectors.joining("\n"));
  }

  private void write(String name, String content) {
    try {
      Path file = file(name);
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.writeString(file, content + "\n");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
