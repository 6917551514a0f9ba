package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** The real Caddy with {@code server-config/enclave/Caddyfile}, on ports of 127.0.0.1. */
final class Caddy implements AutoCloseable {
  private static final Duration DEADLINE = Duration.ofMinutes(5);

  /** With these options and this site, Caddy uses the test's certificate and calls no authority. */
  private static final String OPTIONS = "admin off\nauto_https off\nocsp_stapling off\n";

  private static final String SITE = "https://:%s {\nbind 127.0.0.1\ntls front.pem front.key";

  private final int port = FreePorts.next();
  private final CertificateAuthority authority;
  private final Process process;

  /**
   * Starts it with a certificate for {@code name} and {@code localhost}.
   *
   * @param node the port that replaces 8000
   * @param auxiliary the port that replaces 18001
   */
  Caddy(Path directory, CertificateAuthority authority, String name, int node, int auxiliary)
      throws IOException {
    this(directory, authority, name, node, auxiliary, UnaryOperator.identity());
  }

  /** Starts it in the same way, after {@code change} has edited the shipped file's text. */
  Caddy(
      Path directory,
      CertificateAuthority authority,
      String name,
      int node,
      int auxiliary,
      UnaryOperator<String> change)
      throws IOException {
    this.authority = authority;
    authority.issueToFront(directory, name, "localhost");
    String shipped = Files.readString(Path.of("server-config", "enclave", "Caddyfile"));
    assertThat(shipped).contains("kms-1.example.com {", ":8000 ", ":18001 ", "\tservers {");
    Files.writeString(
        directory.resolve("Caddyfile"),
        change
            .apply(shipped)
            .replace(":18001 ", ":" + auxiliary + " ")
            .replace(":8000 ", ":" + node + " ")
            .replace("\tservers {", OPTIONS + "servers {")
            // A burst's first connections must stay open until a slow machine has opened the last.
            .replace("read_header 10s", "read_header 5m")
            .replace("kms-1.example.com {", SITE.formatted(port)));
    Path log = directory.resolve("caddy.log");
    ProcessBuilder builder = new ProcessBuilder("caddy", "run").directory(directory.toFile());
    builder.environment().clear();
    builder.environment().put("HOME", directory.toString());
    process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    OrphanGuard.ofThisJvm().add(process.toHandle());
    await()
        .atMost(DEADLINE)
        .until(() -> !process.isAlive() || Files.readString(log).contains("serving initial"));
    assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
  }

  /** Skips the test if Caddy is not on the PATH, unless {@code -Dkms.caddy=required} is set. */
  static void assumeInstalled() {
    assumeTrue(
        "required".equals(System.getProperty("kms.caddy")) || Program.isInstalled("caddy"),
        "the enclave's front was NOT tested: there is no caddy on the PATH");
  }

  int port() {
    return port;
  }

  /** Sends simultaneous requests on separate connections, and returns the count of each status. */
  String burst(String path, int connections) throws IOException, InterruptedException {
    List<String> line =
        List.of(
            "node",
            "src/test/node/burst.mjs",
            String.valueOf(port),
            path,
            String.valueOf(connections),
            authority.file().toString());
    return new Program(line, Path.of(""), Map.of()).run(DEADLINE);
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
