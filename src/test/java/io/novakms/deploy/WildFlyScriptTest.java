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
import org.junit.jupiter.params.provider.CsvSource;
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

  @ParameterizedTest
  @CsvSource({
    "-Xms64m -Xmx512m, '', 1024, changed: Java option: -Xmx512m -> -Xmx1g",
    "-Xms2g -Xmx2g, '', 2048, kept: Java option -Xmx2g",
    "-Xmx512m -Xmx1536M, '', 1536, kept: Java option -Xmx1536M",
    "-Xms2g, '', 2048, none -> -Xmx2g",
    "-Xms2g -Xmx2g, 768m, 768, -Xms2g -> -Xms768m",
    "-XX:InitialHeapSize=2147483648 -XX:MinHeapSize=2g, 1g, 1024, =2g -> -XX:MinHeapSize=1g",
    "-XX:MaxHeapSize=4g -XX:SoftMaxHeapSize=3g -Xmn2g, 1g, 1024, -Xmn2g -> -Xmn341m",
    "-XX:MaxRAMPercentage=75, '', 1024, -XX:MaxRAMPercentage=75 -> -Xmx1g",
    "-XX:-ExitOnOutOfMemoryError, '', 1024, -> -XX:+ExitOnOutOfMemoryError",
    "-Djava.net.preferIPv4Stack=true, '', 1024, kept: Java option -Djava.net.preferIPv4Stack=true",
    "-Djboss.socket.binding.port-offset=100, '', 1024, kept: the port offset 100"
  })
  void ownJavaOptionsAreKeptOrReportedAndJavaStarts(
      String own, String heap, long mebibytes, String report) throws Exception {
    Files.writeString(wildFly.resolve("bin/standalone.conf"), "JAVA_OPTS='" + own + "'\n");
    addSetting("JAVA_MAX_HEAP=" + heap);

    assertThat(configure()).contains(report);

    assertThat(startJava("")).containsPattern(" MaxHeapSize += " + (mebibytes << 20) + " ");
  }

  @Test
  void initialHeapFromTheEnvironmentIsFittedAtTheStart() throws Exception {
    addSetting("JAVA_MAX_HEAP=1g");
    configure();

    assertThat(startJava("-Xms2g -Xmx2g")).contains("-Xms2g -> -Xms1g", "-Xmx2g -> -Xmx1g");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2GB", "1.5g", "2048"})
  void heapThatJavaWouldRefuseChangesNothing(String heap) throws Exception {
    addSetting("JAVA_MAX_HEAP=" + heap);

    assertThat(run("configure.sh", wildFly, node).printed()).contains("a size such as 768m or 2g");
    assertThat(wildFly.resolve("bin/standalone.conf")).isEmptyFile();
  }

  @ParameterizedTest
  @CsvSource({
    "${jboss.bind.address:127.0.0.1}, '', ${jboss.bind.address:0.0.0.0}, that of -b",
    "0.0.0.0, '', ${jboss.bind.address:0.0.0.0}, that of -b",
    "${jboss.bind.address:127.0.0.2}, '', , otherwise 127.0.0.2",
    "127.0.0.2, '', , kept 127.0.0.2",
    "127.0.0.2, 127.0.0.3, 127.0.0.3, takes precedence over -b"
  })
  void ownAddressAppliesUnlessTheNodeSetsOne(
      String own, String chosen, String written, String report) throws Exception {
    Path commands = directory.resolve("commands");
    Tool.install(wildFly.resolve("bin/jboss-cli.sh"), "cp \"${2#*=}\" '" + commands + "'");
    Files.writeString(
        wildFly.resolve("standalone/configuration/standalone.xml"),
        """
        <server><interfaces>
        <interface name="public"><inet-address value="%s"/></interface>
        </interfaces></server>
        """
            .formatted(own));
    addSetting("HTTPS_ADDRESS=" + chosen);

    assertThat(configure()).contains(report);

    assertThat(Files.readAllLines(commands))
        .filteredOn(line -> line.startsWith("/interface=public:write"))
        .map(line -> line.split("\"")[1])
        .isEqualTo(Stream.ofNullable(written).toList());
  }

  @Test
  void everyReplacedValueIsNamedButNoPassword() throws Exception {
    Files.writeString(
        wildFly.resolve("standalone/configuration/standalone.xml"),
        """
        <server>
        <!-- <worker name="former" threads="200"/> -->
        <worker name="default"
            threads="200" stack="1"/>
        <listener name="plain" port="80"><credential-reference clear-text="hunter2"/></listener>
        </server>
        """);
    Tool.install(
        wildFly.resolve("bin/jboss-cli.sh"),
        "sed -i '/plain/d; s/200/64/' \"${1#*=}/configuration/standalone.xml\"");

    assertThat(configure())
        .contains(
            "changed: worker=default threads: 200 -> 64\n", "removed: listener=plain port=80\n")
        .doesNotContain("former", "stack", PASSWORD);
    assertThat(configure()).doesNotContain("worker", "removed");
  }

  /**
   * Starts a real JVM with the options that result from {@code JAVA_OPTS}, and returns its flags.
   */
  private String startJava(String options) throws Exception {
    return Tool.output(
        "env",
        "-i",
        "PATH=" + System.getenv("PATH"),
        "JAVA_OPTS=" + options,
        "sh",
        "-c",
        ". \"$0\"; \"$1/bin/java\" $JAVA_OPTS -XX:+PrintFlagsFinal -version",
        wildFly.resolve("bin/standalone.conf").toString(),
        System.getProperty("java.home"));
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
