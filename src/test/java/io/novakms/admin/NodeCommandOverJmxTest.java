package io.novakms.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.devnet.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code nova-kms node} against a node in another process, through the JDK's JMX connector. */
class NodeCommandOverJmxTest {
  @TempDir private static Path directory;

  @AutoClose private static RemoteProcess node;

  @BeforeAll
  static void start() throws Exception {
    node = new RemoteProcess(directory);
  }

  @Test
  void operatorDrainsAndResumesTheNode() throws Exception {
    as("ops", "drain", "--seconds", 1).ok();
    assertThat(as("ops", "status").out()).contains("closed: drained");
    assertThat(as("ops", "resume").ok().out()).contains("serves again");
    assertThat(node.event("admin.drain").path("user").stringValue(null)).isEqualTo("ops");
  }

  @Test
  void readOnlyUserSeesTheNodeButCannotDrainIt() {
    assertThat(as("watcher", "status", "--json").json().path("wallet").asString()).startsWith("0x");
    assertThat(as("watcher", "drain").err()).contains("may only read");
  }

  @Test
  void refusalOfTheNodeIsShownInItsOwnWords() {
    Result result = as("ops", "drain", "--seconds", 1_000);

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("seconds must be from 0 to 300");
  }

  @Test
  void downloadNeedsTheSignedRoute() {
    assertThat(as("ops", "backup", "--download", directory.resolve("b")).err()).contains("--node");
  }

  @Test
  void serverThatIsDownIsReportedAsUnavailable() {
    Result result = new TestShell().run("node", "status", "--jmx", "127.0.0.1:" + FreePorts.next());

    assertThat(result.status()).isEqualTo(3);
    assertThat(result.err()).contains("nothing listens there");
  }

  @Test
  void directoryWithoutARunningNodeIsNamed() throws Exception {
    Path empty = Files.createDirectory(directory.resolve("empty"));

    assertThat(new TestShell().run("node", "status", "--dir", empty).err())
        .contains("No node runs in " + empty);
  }

  @Test
  void directoryOfPayaraMicroSuppliesThePortAndTheLogin() throws Exception {
    Path files = Files.createDirectories(directory.resolve("micro/payara-micro.operator"));
    Files.writeString(files.resolve("password"), "operator " + RemoteProcess.PASSWORD + "\n");
    Files.writeString(
        files.resolve("jmx.properties"), "com.sun.management.jmxremote.port=" + port() + "\n");

    assertThat(new TestShell().run("node", "tick", "--dir", files.getParent()).ok().out())
        .contains("A tick");
  }

  @Test
  void domainOfPayaraServerSuppliesThePortAndAPasswordFromItsFile() throws Exception {
    Path config = Files.createDirectories(directory.resolve("domain/config"));
    String connector = "<jmx-connector address=\"127.0.0.1\" port=\"%s\"></jmx-connector>\n";
    Files.writeString(
        config.resolve("domain.xml"), connector.formatted(port()) + connector.formatted(1));
    Object[] tick = {"node", "tick", "--dir", config.getParent()};

    assertThat(new TestShell().run(tick).err()).contains("KMS_JMX_PASSWORD");
    Files.writeString(
        config.resolve("operator.password"),
        "AS_ADMIN_PASSWORD=old\r\nAS_ADMIN_PASSWORD=" + RemoteProcess.PASSWORD + "\r\n");
    new TestShell().run(tick).ok();
  }

  @Test
  void passwordComesFromTheEnvironmentElseFromAPrompt() {
    Object[] tick = {"node", "tick", "--jmx", node.address(), "--user", "ops"};

    new TestShell().with("KMS_JMX_PASSWORD", RemoteProcess.PASSWORD + "\r\n").run(tick).ok();
    new TestShell().typing(RemoteProcess.PASSWORD).run(tick).ok();
    Result wrong = new TestShell().with("KMS_JMX_PASSWORD", "mistyped").run(tick);
    assertThat(wrong.status()).isEqualTo(1);
    assertThat(wrong.err()).contains("password are wrong").doesNotContain("mistyped");
    assertThat(new TestShell().run(tick).err()).contains("KMS_JMX_PASSWORD");
  }

  @Test
  void passwordFileComesBeforeTheEnvironment() throws Exception {
    Path file = Files.writeString(directory.resolve("password"), "mistyped\n");

    assertThat(as("ops", "tick", "--password-file", file).err()).contains("password are wrong");
    Files.writeString(file, RemoteProcess.PASSWORD + "\n");
    as("ops", "tick", "--password-file", file).ok();
  }

  @Test
  void wildFlyAddressWithoutItsLibraryNamesTheVariable() {
    assertThat(new TestShell().run("node", "status", "--jmx", "http://127.0.0.1:1").err())
        .contains("Set WILDFLY_HOME");
  }

  private static String port() {
    return node.address().split(":")[1];
  }

  private static Result as(String user, Object... arguments) {
    Stream<Object> login = Stream.of("--jmx", node.address(), "--user", user);
    return new TestShell()
        .with("KMS_JMX_PASSWORD", RemoteProcess.PASSWORD)
        .run(Stream.of(Stream.of("node"), Stream.of(arguments), login).flatMap(s -> s).toArray());
  }
}
