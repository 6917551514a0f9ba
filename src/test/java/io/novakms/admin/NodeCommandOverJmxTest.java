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
    assertThat(node.event("admin.drain").path("user").textValue()).isEqualTo("ops");
  }

  @Test
  void readOnlyUserSeesTheNodeButCannotDrainIt() {
    assertThat(as("watcher", "status", "--json").json().path("wallet").asText()).startsWith("0x");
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
    assertThat(result.err()).contains("cannot be reached");
  }

  @Test
  void directoryWithoutARunningNodeIsNamed() throws Exception {
    Path empty = Files.createDirectory(directory.resolve("empty"));

    assertThat(new TestShell().run("node", "status", "--dir", empty).err())
        .contains("No node runs in " + empty);
  }

  private static Result as(String user, Object... arguments) {
    Stream<Object> login = Stream.of("--jmx", node.address(), "--user", user);
    return new TestShell()
        .with("KMS_JMX_PASSWORD", RemoteProcess.PASSWORD)
        .run(Stream.of(Stream.of("node"), Stream.of(arguments), login).flatMap(s -> s).toArray());
  }
}
