package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What the {@code configure.sh} of both servers makes of a {@code server.env} and of the key store
 * in it. The tools of the servers only print the commands that they are given.
 */
@Tag("ci")
class ServerEnvTest {
  private static final String PASSWORD = "changed_it";

  @TempDir private static Path stores;
  @TempDir private Path directory;

  private String server;
  private Path scripts = ServerConfig.ROOT;
  private String javaHome = System.getProperty("java.home");

  @BeforeAll
  static void makeStores() throws Exception {
    Path named = stores.resolve("named.p12");
    String make = "keytool -genkeypair -storetype PKCS12 -alias nova-kms -keyalg EC -dname CN=node";
    Tool.output((make + " -storepass " + PASSWORD + " -keystore " + named).split(" "));
    KeyStore store = KeyStore.getInstance(named.toFile(), PASSWORD.toCharArray());
    Key key = store.getKey("nova-kms", PASSWORD.toCharArray());
    Certificate[] chain = store.getCertificateChain("nova-kms");
    write("unnamed.p12", "1", key, chain);
    write("certificate.p12", "nova-kms", null, chain);
    Files.writeString(stores.resolve("key.pem"), "-----BEGIN PRIVATE KEY-----\n");
  }

  @BeforeEach
  void installServers() throws IOException {
    install("payara/bin/asadmin");
    install("wildfly/bin/jboss-cli.sh");
    Files.writeString(directory.resolve("wildfly/bin/standalone.conf"), "# as it comes\n");
    for (String file :
        new String[] {
          "payara/glassfish/domains/domain1/config/domain.xml",
          "payara/glassfish/domains/domain1/config/logging.properties",
          "wildfly/standalone/configuration/standalone.xml",
          "wildfly/standalone/configuration/logging.properties"
        }) {
      Files.createDirectories(directory.resolve(file).getParent());
      Files.writeString(directory.resolve(file), "as it comes\n");
    }
  }

  @Test
  void wildFlyIsConfiguredFromACheckoutWithoutSymbolicLinks(@TempDir Path clone) throws Exception {
    server = "wildfly";
    hideKeytool();
    scripts = clone.resolve("server-config");
    Tool.output("cp", "-RL", ServerConfig.ROOT.toString(), scripts.toString());
    Path link = Files.writeString(scripts.resolve("wildfly/values.sh"), "../payara/values.sh");
    assertTaken(environment());

    Path moved = Files.move(scripts.resolve("payara/values.sh"), clone.resolve("values.sh"));
    assertRefused(environment(), "copy server-config/payara/values.sh into");

    Files.write(link, Files.readAllBytes(moved));
    assertTaken(environment());
  }

  @Test
  void payaraIsNotReportedAsConfiguredIfAnEarlierCommandWasRefused() throws Exception {
    server = "payara";
    hideKeytool();
    // What multimode of Payara Server 6.2025.10 prints; it exits with the last command's status.
    Tool.install(
        directory.resolve("payara/bin/asadmin"),
        """
        case "$*" in
          list-domains) echo 'domain1 not running' ;;
          *multimode*) printf 'Command set failed.\\nCommand set executed successfully.\\n' ;;
        esac
        """);

    Tool.Outcome outcome = configure(environment());

    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed()).contains("refused a command").doesNotContain("configured:");
  }

  @ParameterizedTest
  @ValueSource(ints = {6, 7})
  void onlyPayara6IsToldNotToSendXPoweredBy(int version) throws Exception {
    server = "payara";
    hideKeytool();
    Path branding = Files.createDirectories(directory.resolve("payara/glassfish/config/branding"));
    Files.writeString(
        branding.resolve("glassfish-version.properties"), "major_version=" + version + "\n");

    String commands = configure(environment()).printed();

    assertThat(commands).contains("server-header=false");
    assertThat(commands.contains("xpowered-by")).isEqualTo(version == 6);
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara", "wildfly"})
  void valuesAreTakenAsAShellReadsThem(String name) throws Exception {
    server = name;
    assertTaken(
        environment()
            .replace(PASSWORD, "'" + PASSWORD + "'  ")
            .replace("=nova-kms", "=\"Nova-KMS\""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara", "wildfly"})
  void faultyFileIsRefusedByItsCause(String name) throws Exception {
    server = name;
    assertRefused(environment().replace("\n", "\r\n"), "Windows line endings", "sed -i 's/\\r$//'");
    assertRefused("\uFEFF" + environment(), "has HTTPS_ADDRESS, but not as", "byte order mark");
    assertRefused(environment().replace("HTTPS_PORT=", "HTTPS_PORT ="), "HTTPS_PORT", "no blank");
    assertRefused(
        environment().replace("JAVA_MAX", "export JAVA_MAX"), "JAVA_MAX_HEAP", "or export");
    assertRefused(environment().replace("HTTPS_PORT=8443", ""), "does not set HTTPS_PORT");
    assertRefused(environment().replace(PASSWORD, "\"a"), "TLS_KEYSTORE_PASSWORD begins with a");
    assertRefused(environment().replace(PASSWORD, "\"a$b\""), "put it into single ones");
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara", "wildfly"})
  void keyStoreWithWhichNoClientCouldConnectIsRefused(String name) throws Exception {
    server = name;
    assertRefused(
        environment().replace("/named", "/unnamed"),
        "no private key with the alias nova-kms",
        "set TLS_ALIAS to the one that it has: 1");
    assertRefused(environment().replace(PASSWORD, "other"), "TLS_KEYSTORE_PASSWORD is not the");
    assertRefused(environment().replace("/named", "/certificate"), "has no private key; make it");
    assertRefused(environment().replace("named.p12", "key.pem"), "key.pem is not a PKCS#12 file");
    assertRefused(environment().replace("/named", "/missing"), "there is no", "for TLS_KEYSTORE");
  }

  @Test
  void fileOfTheFirstReleaseHasNoPortForProbesAndIsTaken() throws Exception {
    hideKeytool();
    server = "payara";
    String former = environment().replace("HEALTH_PORT=8081\n", "");
    assertThat(configure(former).printed()).contains("http-listener-1.port=8081\n");
    assertThat(configure(environment().replace("8081", "")).printed())
        .contains("http-listener-1.port=8081\n");
    assertRefused(former + "export HEALTH_PORT=8082\n", "has HEALTH_PORT, but not as");
  }

  @Test
  void frontHasAPortWhereOneIsGiven() throws Exception {
    hideKeytool();
    Map<String, String> commands =
        Map.of("payara", "front-listener.port=", "wildfly", "socket-binding=front:add");
    for (Map.Entry<String, String> one : commands.entrySet()) {
      server = one.getKey();
      assertThat(configure(environment()).printed()).doesNotContain(one.getValue());
      assertThat(configure(environment() + "HTTP_PORT=8000\n").printed())
          .contains(one.getValue())
          .containsPattern("front.*port=8000\\b");
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void portThatAnotherNodeHasIsReported() throws Exception {
    hideKeytool();
    server = "payara";
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = Integer.toString(other.getLocalPort());
      assertThat(configure(environment().replace("8081", port)).printed())
          .contains("at port " + port + " already; another node on this machine needs another HEA");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara", "wildfly"})
  void auditSizeThatIsNotANumberIsRefused(String name) throws Exception {
    hideKeytool();
    server = name;

    assertRefused(environment() + "\nKMS_AUDIT_LOG_BYTES=1GB\n", "must be a number of bytes");
  }

  /** For tests that are not about the key store: each look at it starts a JVM. */
  private void hideKeytool() {
    javaHome = directory.resolve("none").toString();
  }

  private void assertTaken(String environment) throws Exception {
    assertThat(configure(environment).printed())
        .containsAnyOf("cert-nickname=nova-kms\n", "alias-filter, value=\"nova-kms\")\n");
  }

  private void assertRefused(String environment, String... causes) throws Exception {
    Map<Path, String> before = contents();
    Tool.Outcome outcome = configure(environment);
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed()).startsWith("configure.sh: ").contains(causes);
    assertThat(outcome.printed()).doesNotContain(PASSWORD);
    assertThat(contents()).isEqualTo(before);
  }

  private Tool.Outcome configure(String environment) throws Exception {
    Path file = Files.writeString(stores.resolve("server.env"), environment);
    return Tool.run(
        "env",
        "JAVA_HOME=" + javaHome,
        "sh",
        scripts.resolve(server + "/configure.sh").toString(),
        directory.resolve(server).toString(),
        file.toString());
  }

  private Map<Path, String> contents() throws IOException {
    Map<Path, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(file, Files.readString(file));
      }
    }
    return contents;
  }

  private static String environment() {
    return ServerConfig.serverEnv(
        stores.resolve("named.p12"), PASSWORD, stores.resolve("audit.log"));
  }

  private static void write(String file, String alias, Key key, Certificate... chain)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    if (key == null) {
      store.setCertificateEntry(alias, chain[0]);
    } else {
      store.setKeyEntry(alias, key, PASSWORD.toCharArray(), chain);
    }
    try (OutputStream out = Files.newOutputStream(stores.resolve(file))) {
      store.store(out, PASSWORD.toCharArray());
    }
  }

  /** A tool that prints each file of commands that it is given, and says that the server is off. */
  private void install(String name) throws IOException {
    Tool.install(
        directory.resolve(name),
        """
        [ "$1" != list-domains ] || echo 'domain1 not running'
        for argument; do
          case $argument in
            --file=*) cat "${argument#--file=}"; exit 1 ;;
            */commands) cat "$argument"; exit 1 ;;
          esac
        done
        """);
  }
}
