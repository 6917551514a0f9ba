package io.novakms.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.FreePorts;
import io.novakms.testing.ControlTool;
import io.novakms.testing.ControlTool.Run;
import io.novakms.testing.Members;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tool for shells. */
@Tag("ci")
class NodeControlTest {
  @TempDir static Path directory;

  @AutoClose private static RemoteProcess node;

  private static ControlTool tool;

  @BeforeAll
  static void start() throws Exception {
    tool = ControlTool.compile(directory, Optional.empty());
    node = new RemoteProcess(directory);
  }

  @Test
  void toolRunsFromItsSource() throws Exception {
    List<String> line =
        List.of(
            ControlTool.SOURCE.toString(), "--url", node.address(), "--user", "watcher", "status");

    Run run = ControlTool.java(Map.of("KMS_JMX_PASSWORD", RemoteProcess.PASSWORD), line);

    assertThat(run.printed()).contains("wallet   0x");
  }

  @Test
  void nodeIsShownDrainedAndResumed() throws Exception {
    Run open = as("ops", "status");
    assertThat(open.printed()).contains("gate     open, lease", "discover", "peers    0");
    assertThat(open.exit()).isZero();

    Run drained = as("ops", "drain", "5");
    assertThat(drained.printed()).contains("there is no other node", "until resume");
    assertThat(drained.exit()).isZero();
    Run closed = as("ops", "status");
    assertThat(closed.printed()).contains("gate     closed: drained (an operator");
    assertThat(closed.exit()).isEqualTo(1);

    assertThat(as("ops", "resume")).isEqualTo(new Run(0, "the gate is open"));
    assertThat(as("ops", "tick")).isEqualTo(new Run(0, "a tick was started"));
    assertThat(as("ops", "push").exit()).isZero();
    assertThat(node.event("admin.drain").path("user").stringValue(null)).isEqualTo("ops");
  }

  @Test
  void whatTheNodeRefusesIsToldInItsWords() throws Exception {
    assertThat(as("ops", "drain", "301")).isEqualTo(new Run(2, "seconds must be from 0 to 300"));
    Run unknown = as("ops", "pull", Members.wallet(9).address());
    assertThat(unknown.printed()).contains("no other member has the wallet");
    assertThat(unknown.exit()).isEqualTo(2);
  }

  @Test
  void refusalIsToldInTheNodesWordsOnPayaraServerToo(@TempDir Path other) throws Exception {
    RemoteProcess wrapping = new RemoteProcess(other, WrappingBeans.class);
    try {
      Run refused = wrapping.control(tool, "ops", "drain", "301");
      assertThat(refused).isEqualTo(new Run(2, "seconds must be from 0 to 300"));
    } finally {
      wrapping.close();
    }
  }

  @Test
  void whoMayNotIsToldSo() throws Exception {
    assertThat(as("watcher", "resume").printed()).contains("may only read");
    assertThat(as("watcher", "status").exit()).isZero();
    assertThat(as("nobody", "status").exit()).isEqualTo(2);
    assertThat(tool.run(Map.of(), "--url", node.address(), "status").exit()).isEqualTo(2);
  }

  @Test
  void serverThatIsDownIsToldInOneLine() {
    String url = "127.0.0.1:" + FreePorts.next();

    assertThat(tool.run(Map.of(), "--url", url, "status"))
        .isEqualTo(new Run(2, url + ": nothing listens there"));
  }

  @Test
  void wrongUseIsExplained() throws Exception {
    assertThat(tool.run(Map.of()).printed()).contains("usage:");
    assertThat(tool.run(Map.of(), "--url", node.address(), "--user", "ops", "status").printed())
        .contains("there is no KMS_JMX_PASSWORD");
    assertThat(as("ops", "explode").printed()).contains("there is no command explode");
  }

  @Test
  void helpSucceedsWithoutAServer() {
    Run help = tool.run(Map.of(), "--dir", directory.toString(), "--help");

    assertThat(help.printed()).startsWith("usage:");
    assertThat(help.exit()).isZero();
  }

  @Test
  void usesTheFirstDirectoryThatHasAServer(@TempDir Path home) throws Exception {
    String[] line = {"--dir", directory.toString(), "--dir", home.toString(), "status"};
    assertThat(tool.run(Map.of(), line).printed()).contains("there is no server here");

    Path files = Files.createDirectory(home.resolve("payara-micro.operator"));
    Files.writeString(files.resolve("password"), "operator " + RemoteProcess.PASSWORD);
    Files.writeString(
        files.resolve("jmx.properties"),
        "com.sun.management.jmxremote.port=" + node.address().split(":")[1]);
    assertThat(tool.run(Map.of(), line).printed()).contains("wallet   0x");
  }

  @Test
  void nodeDirectoryLeadsToTheServerThatGotItLast(@TempDir Path home) throws Exception {
    String port = Integer.toString(FreePorts.next());
    Path domain = Files.createDirectories(home.resolve("a domain/config")).getParent();
    Files.writeString(domain.resolve("config/domain.xml"), "<jmx-connector port=\"" + port + "\">");
    Path record = Files.writeString(home.resolve("server.home"), domain + "\n");
    Path files = Files.createDirectory(home.resolve("payara-micro.operator"));
    Files.writeString(
        files.resolve("jmx.properties"),
        "com.sun.management.jmxremote.port=" + node.address().split(":")[1]);
    Path micro = Files.writeString(files.resolve("password"), "operator " + RemoteProcess.PASSWORD);
    Map<String, String> login = Map.of("KMS_JMX_PASSWORD", "any");
    String[] line = {"--dir", home.toString(), "status"};

    Files.setLastModifiedTime(micro, FileTime.fromMillis(2000));
    assertThat(tool.run(login, line).printed()).contains(port + ": nothing listens there");

    Files.setLastModifiedTime(record, FileTime.fromMillis(1000));
    assertThat(tool.run(login, line).printed()).contains("wallet   0x");
  }

  private static Run as(String user, String... command) {
    return node.control(tool, user, command);
  }
}
