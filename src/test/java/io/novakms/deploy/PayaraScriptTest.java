package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The commands and reports of Payara's {@code configure.sh} for a node's directory. The stand-in
 * for {@code asadmin} records what it is given; {@code PayaraPageIT} uses the real one.
 */
@Tag("ci")
@EnabledOnOs(OS.LINUX)
class PayaraScriptTest {
  private static final String PASSWORD = "se cr\\et";
  private static final String EXTENSION = "nova-kms-payara.jar";

  private final int adminPort = FreePorts.next();

  @TempDir private Path directory;

  private Path scripts = ServerConfig.ROOT.resolve("payara");
  private Path node;
  private Path domain;

  @BeforeEach
  void installServerAndNode() throws IOException {
    domain = directory.resolve("payara/glassfish/domains/domain1");
    Files.createDirectories(domain.resolve("config"));
    writeDomain("");
    Files.writeString(domain.resolve("config/logging.properties"), "");
    Tool.install(
        directory.resolve("payara/bin/asadmin"),
        """
        cd '%s'
        echo "$*" >> arguments
        for argument; do
          case $argument in */commands | */preboot | */passwords) cp "$argument" . ;; esac
        done
        case $* in
          list-domains) echo 'domain1 not running' ;;
          list-domains*) echo 'domain1 localhost %d false' ;;
          *start-domain*) cp payara/*/*/*/config/domain.xml started.xml && [ ! -e broken ] ;;
          *uptime) [ ! -e has-password ] ;;
          *multimode*) echo 'Command create-password-alias failed.' ;;
        esac
        """
            .formatted(directory, adminPort));
    node = Files.createDirectory(directory.resolve("node 1"));
    Files.writeString(node.resolve("node.env"), "HTTPS_PORT=9442\nHEALTH_PORT=8082\n");
    Files.createFile(node.resolve("tls.p12"));
    Files.writeString(
        node.resolve("tls.properties"),
        "javax.net.ssl.keyStore=tls.p12\njavax.net.ssl.keyStorePassword=se cr\\\\et\n");
  }

  @Test
  void passwordReachesOnlyAsadminsPasswordFileAndAPrivateDirectory() throws Exception {
    String printed = configure();

    Properties passwords = new Properties();
    try (var file = Files.newInputStream(directory.resolve("passwords"))) {
      passwords.load(file);
    }
    assertThat(passwords).containsEntry("AS_ADMIN_ALIASPASSWORD", PASSWORD);
    assertThat(printed + read("arguments") + read("commands") + read("preboot"))
        .doesNotContain("se cr");
    assertThat(Files.getPosixFilePermissions(domain.resolve("config")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void portsComeFromTheDirectory() throws Exception {
    assertThat(configure()).contains("console: http://127.0.0.1:" + adminPort + "\n");
    assertThat(read("commands")).contains("listener-2.port=9442\n", "listener-1.port=8082\n");
    assertThat(read("preboot")).contains("jmx-connector.system.port=8687\n");

    int chosen = FreePorts.next();
    addSettings("JMX_PORT=0\nMANAGEMENT_PORT=" + chosen);
    assertThat(configure()).contains("console: http://127.0.0.1:" + chosen + "\n");
    assertThat(domain.resolve("config/domain.xml")).content().contains("port=\"" + chosen + "\"");
    assertThat(read("preboot")).contains("jmx-connector.system.enabled=false\n");
  }

  @Test
  void administrationPortOfAnotherServerIsRefusedBeforeAnyChange() throws Exception {
    try (ServerSocket other = new ServerSocket(adminPort, 1, InetAddress.getLoopbackAddress())) {
      Tool.Outcome outcome = run();

      assertThat(outcome.status()).isEqualTo(1);
      assertThat(outcome.printed()).contains(other.getLocalPort() + " is in use; set MANAGEMENT_");
      assertThat(domain.resolve("config/nova-kms.original")).doesNotExist();
    }
  }

  @Test
  void otherApplicationsAreNamedWithTheWayBack() throws Exception {
    assertThat(configure()).contains("turned off: autodeploy").doesNotContain("other applications");
    writeDomain(
        """
        <application context-root="/shop" object-type="user" name="shop">
        <application name="kms" object-type="user">
        <application object-type="system-admin" name="__admingui">
        """);
    Files.createDirectories(domain.resolve("applications/kms/WEB-INF/classes/io/novakms"));
    Files.createFile(Files.createDirectory(domain.resolve("autodeploy")).resolve("wiki.war"));

    assertThat(configure())
        .containsSubsequence("other applications:\n  shop\n  autodeploy/wiki.war", "restore.sh");
  }

  @Test
  void administratorWithoutAPasswordIsWarned() throws Exception {
    assertThat(configure()).contains("has no password", "change-admin-password");

    Files.createFile(directory.resolve("has-password"));
    assertThat(configure()).doesNotContain("has no password");
  }

  @Test
  void auditLogHasADefaultUntilTheDirectoryNamesOne() throws Exception {
    Path logging = domain.resolve("config/logging.properties");
    Files.writeString(logging, "io.novakms.audit.handlers=java.util.logging.FileHandler\n");
    String log = node + "/audit/audit.log";

    configure();
    assertThat(read("commands")).contains("create-system-properties \"AUDIT_LOG=" + log + "\"");
    assertThat(logging).content().doesNotContain("FileHandler");

    writeDomain("<system-property name=\"AUDIT_LOG\" value=\"" + log + "\">");
    addSettings("AUDIT_LOG=/var/log/nova-kms/audit.log");
    configure();
    assertThat(read("commands")).contains("delete-system-property AUDIT_LOG\n");
  }

  @Test
  void pathThatAsadminWouldSplitIsRefused() throws Exception {
    node = Files.move(node, node.resolveSibling("node:1"));

    Tool.Outcome outcome = run();

    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed()).contains("contains : or =; rename it");
  }

  @Test
  void instancesCopiesOfThePasswordArePrivate() throws Exception {
    Path instances = Files.createDirectory(directory.resolve("payara/glassfish/nodes"));

    configure();

    assertThat(Files.getPosixFilePermissions(instances))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  @Test
  void signalLeavesNoPasswordFileBehind() throws Exception {
    Files.writeString(
        directory.resolve("payara/bin/asadmin"),
        "case $* in *multimode*) printf %s \"$4\" > password-file; kill $PPID ;; esac\n",
        StandardOpenOption.APPEND);

    assertThat(run().status()).isNotZero();
    assertThat(Path.of(read("password-file"))).hasFileName("passwords").doesNotExist();
  }

  /** Release 1.8.0 left the second domain, which can't start. */
  @ParameterizedTest
  @CsvSource({
    "-Xms2g, -Xmx2g, '', 2g, kept: Java option -Xmx2g",
    "-Xms2g, -Xmx1g, '', 2g, -Xmx1g -> -Xmx2g",
    "[17|]-Xms2g, -Xmx2g, 768m, 768m, -Xms2g -> -Xms768m",
    "-Xms${ENV=HEAP}, -Xmx${ENV=HEAP}, '', 1g, -Xms${ENV=HEAP} -> -Xms1g"
  })
  void heapIsConsistentBeforeTheDomainStarts(
      String initial, String maximum, String chosen, String heap, String report) throws Exception {
    addToConfig(
        "<jvm-options>%s</jvm-options>\n<jvm-options>%s</jvm-options>".formatted(initial, maximum));
    addSettings("JAVA_MAX_HEAP=" + chosen);

    assertThat(configure()).contains(report);

    assertThat(read("started.xml")).contains("-Xms" + heap + "<", "-Xmx" + heap + "<");
    assertThat(read("commands")).contains("create-jvm-options -Xmx" + heap + "\n");
  }

  @Test
  void domainThatDoesNotStartKeepsItsFormerHeap() throws Exception {
    addToConfig("<jvm-options>-Xmx2g</jvm-options>");
    String before = Files.readString(domain.resolve("config/domain.xml"));
    addSettings("JAVA_MAX_HEAP=900t");
    Files.createFile(directory.resolve("broken"));

    assertThat(run().printed()).contains("did not start").doesNotContain("configured:");
    assertThat(domain.resolve("config/domain.xml")).hasContent(before);
  }

  @Test
  void ownAddressAppliesUnlessTheNodeSetsOne() throws Exception {
    addToConfig("<network-listener address=\"127.0.0.2\" name=\"http-listener-2\"/>");

    assertThat(configure()).contains("kept: the HTTPS address 127.0.0.2");
    assertThat(read("preboot") + read("commands")).doesNotContain("http-listener-2.address");

    addSettings("HTTPS_ADDRESS=127.0.0.3");
    configure();
    assertThat(read("commands")).contains("http-listener-2.address=127.0.0.3\n");
  }

  @Test
  void overriddenLogLevelIsNamed() throws Exception {
    Files.writeString(domain.resolve("config/logging.properties"), "io.novakms.level=FINE\n");

    assertThat(configure()).contains("changed: io.novakms.level: FINE -> INFO\n");
  }

  /** Payara saves no attribute that has its default value. */
  @Test
  void omittedDefaultIsReportedOnlyIfACommandChangedIt() throws Exception {
    String saved =
        """
        <domain version="%s"><configs><config name="server-config">
        <microprofile-healthcheck-configuration %s/><connector-service %s/>
        </config></configs></domain>
        """;
    Files.writeString(
        domain.resolve("config/domain.xml"),
        saved.formatted("10.0", "endpoint=\"state\"", "shutdown-timeout-in-seconds=\"30\""));
    Files.writeString(directory.resolve("domain.xml"), saved.formatted("42", "", ""));
    Files.writeString(
        directory.resolve("payara/bin/asadmin"),
        "case $* in *multimode*) cp domain.xml payara/*/*/*/config ;; esac\n",
        StandardOpenOption.APPEND);

    assertThat(configure())
        .contains("endpoint: state -> health\n")
        .doesNotContain("shutdown-timeout", "version:");
  }

  @Test
  void extensionIsInstalledOnceForEveryUserToRead() throws Exception {
    Path extension = Files.writeString(extensionOfCopiedScripts(), "new");
    Files.setPosixFilePermissions(extension, PosixFilePermissions.fromString("rw-------"));
    Path modules = Files.createDirectory(directory.resolve("payara/glassfish/modules"));
    Path module = Files.writeString(modules.resolve(EXTENSION), "old");

    assertThat(configure()).contains("installed: " + module);

    assertThat(module).hasContent("new");
    assertThat(Files.getPosixFilePermissions(module))
        .isEqualTo(PosixFilePermissions.fromString("rw-r--r--"));
    assertThat(configure()).doesNotContain("installed: ");
  }

  @Test
  void extensionThatCannotBeInstalledIsAWarning() throws Exception {
    Path extension = extensionOfCopiedScripts();
    assertThat(configure()).contains(EXTENSION + " is missing");

    Files.createFile(extension);
    assertThat(configure()).contains("this user can't write", "modules/" + EXTENSION);
  }

  /** Returns the extension's place, which is empty whether or not the build has written it. */
  private Path extensionOfCopiedScripts() throws Exception {
    Path copy = directory.resolve("server-config");
    Tool.output("cp", "-R", ServerConfig.ROOT.toString(), copy.toString());
    scripts = copy.resolve("payara");
    Files.deleteIfExists(scripts.resolve(EXTENSION));
    return scripts.resolve(EXTENSION);
  }

  private void addToConfig(String elements) throws IOException {
    Path file = domain.resolve("config/domain.xml");
    Files.writeString(file, Files.readString(file).replace("</config>", elements + "\n</config>"));
  }

  private void writeDomain(String elements) throws IOException {
    Files.writeString(
        domain.resolve("config/domain.xml"),
        """
        %s
        <config name="server-config">
        <network-listener port="%d" name="admin-listener">
        </config>
        """
            .formatted(elements, adminPort));
  }

  private void addSettings(String lines) throws IOException {
    Files.writeString(node.resolve("node.env"), lines + "\n", StandardOpenOption.APPEND);
  }

  private String read(String name) throws IOException {
    return Files.readString(directory.resolve(name));
  }

  private String configure() throws Exception {
    Tool.Outcome outcome = run();
    assertThat(outcome.status()).as(outcome.printed()).isZero();
    return outcome.printed();
  }

  /** Hides keytool, whose check of the key store {@link ServerEnvTest} covers. */
  private Tool.Outcome run() throws Exception {
    return Tool.run(
        "env",
        "JAVA_HOME=" + directory.resolve("none"),
        "sh",
        scripts.resolve("configure.sh").toString(),
        directory.resolve("payara").toString(),
        node.toString());
  }
}
