package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The files and reports of WildFly's scripts for a node's directory. The stand-in for {@code
 * standalone.sh} prints its environment; {@code WildFlyPageIT} uses the real server.
 */
@Tag("ci")
@EnabledOnOs(OS.LINUX)
class WildFlyScriptTest {
  private static final String CLIENT =
      "<default-controller>\n<port>9990</port>\n</default-controller>\n";
  private static final String PASSWORD = "hunter2";

  @TempDir private Path directory;

  private Path node;
  private Path wildFly;

  @BeforeEach
  void installServerAndNode() throws IOException {
    wildFly = directory.resolve("wildfly");
    Tool.install(wildFly.resolve("bin/jboss-cli.sh"), "true");
    Tool.install(wildFly.resolve("bin/standalone.sh"), ". \"${RUN_CONF:-${0%.sh}.conf}\"; env");
    Files.writeString(wildFly.resolve("bin/jboss-cli.xml"), CLIENT);
    Files.createFile(wildFly.resolve("bin/standalone.conf"));
    Path configuration = Files.createDirectories(wildFly.resolve("standalone/configuration"));
    Files.createFile(configuration.resolve("standalone.xml"));
    Files.createFile(configuration.resolve("logging.properties"));
    node = Files.createDirectory(directory.resolve("node 1"));
    Files.writeString(node.resolve("node.env"), "HTTPS_PORT=9442\nHEALTH_PORT=8082\n");
    Files.createFile(node.resolve("tls.p12"));
    Files.writeString(
        node.resolve("tls.properties"),
        "javax.net.ssl.keyStore=tls.p12\njavax.net.ssl.keyStorePassword=" + PASSWORD + "\n");
  }

  @Test
  void commandLineClientConnectsToThisServerUntilItIsRestored() throws Exception {
    Path client = wildFly.resolve("bin/jboss-cli.xml");

    configure();
    configure();
    assertThat(client).content().contains("<port>9991</port>");

    assertThat(run("restore.sh", wildFly).status()).isZero();
    assertThat(client).hasContent(CLIENT);
  }

  @Test
  void serverDoesNotStartWithoutItsNodesDirectory() throws Exception {
    configure();
    Files.move(node, directory.resolve("moved"));

    Tool.Outcome outcome = start();

    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed()).contains("has moved, run configure.sh again");
  }

  @Test
  void auditLogHasADefaultUntilTheDirectoryNamesOne() throws Exception {
    configure();
    assertThat(start().printed()).contains("AUDIT_LOG=" + node + "/audit/audit.log\n");

    addSetting("AUDIT_LOG=/var/log/nova-kms/audit.log");
    configure();
    assertThat(start().printed()).doesNotContain("AUDIT_LOG=");
  }

  @Test
  void trialStartOfThePreparationDoesNotRunAsTheNode() throws Exception {
    configure();
    Tool.install(directory.resolve("jdk/bin/keytool"), "true");

    // The stand-in deploys nothing, so the script prints its output.
    Tool.Outcome trial = run("prepare.sh", wildFly, Files.createFile(directory.resolve("a.war")));

    assertThat(trial.printed()).contains("KMS_APP_ID=1").doesNotContain("KMS_NODE_DIR", PASSWORD);
    assertThat(start().printed()).contains("KMS_NODE_DIR=" + node, PASSWORD);
  }

  @Test
  void serviceThatAnotherPartNeedsIsExplainedAndNothingChanges() throws Exception {
    Tool.install(wildFly.resolve("bin/jboss-cli.sh"), "echo WFLYCTL0367; exit 1");

    Tool.Outcome outcome = run("configure.sh", wildFly, node);

    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed()).contains("Remove that part, or use a stock standalone.xml");
    assertThat(wildFly.resolve("bin/standalone.conf")).isEmptyFile();
  }

  @Test
  void otherApplicationsAreNamedWithTheWayBack() throws Exception {
    Path deployments = Files.createDirectory(wildFly.resolve("standalone/deployments"));
    Files.createFile(deployments.resolve("nova-kms.war"));
    assertThat(configure()).doesNotContain("other applications");

    Files.createFile(deployments.resolve("shop.war"));
    assertThat(configure()).containsSubsequence("other applications:\n  shop.war", "restore.sh");
  }

  @ParameterizedTest
  @ValueSource(strings = {"HTTPS_PORT", "MANAGEMENT_PORT"})
  void portInUseIsReported(String name) throws Exception {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      addSetting(name + "=" + other.getLocalPort());

      assertThat(configure()).contains("needs another " + name);
    }
  }

  private void addSetting(String line) throws IOException {
    Files.writeString(node.resolve("node.env"), line + "\n", StandardOpenOption.APPEND);
  }

  private String configure() throws Exception {
    Tool.Outcome outcome = run("configure.sh", wildFly, node);
    assertThat(outcome.status()).as(outcome.printed()).isZero();
    return outcome.printed();
  }

  private Tool.Outcome start() throws Exception {
    String script = wildFly.resolve("bin/standalone.sh").toString();
    return Tool.run("env", "-i", "PATH=" + System.getenv("PATH"), script);
  }

  /** Hides the real keytool, whose check of the key store {@link ServerEnvTest} covers. */
  private Tool.Outcome run(String script, Path... arguments) throws Exception {
    Path file = ServerConfig.ROOT.resolve("wildfly").resolve(script);
    Stream<String> shell =
        Stream.of("env", "JAVA_HOME=" + directory.resolve("jdk"), "sh", file.toString());
    return Tool.run(
        Stream.concat(shell, Stream.of(arguments).map(Path::toString)).toArray(String[]::new));
  }
}
