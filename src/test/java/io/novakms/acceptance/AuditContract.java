package io.novakms.acceptance;

import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell;
import io.novakms.crypto.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The audit log, through the server's logging. */
interface AuditContract extends NodeContract {
  @Test
  default void whatAnAppAsksIsInTheAuditLogAsJson() {
    app().call("POST", DERIVE, object().put("path", "audited/path"));
    app().call("PUT", DATA, value("audited-key", "not to be seen"));
    app().call("DELETE", DATA, object().put("key", "audited-key"));

    await()
        .atMost(SingleNode.SOON)
        .untilAsserted(
            () ->
                assertThat(eventsOfTheApp())
                    .contains("derive ok", "data.write ok", "data.delete ok"));
    assertThat(String.join("\n", node().server().auditLines())).doesNotContain("not to be seen");
  }

  /** A second writer would fail on Payara's lock, and add a numbered file to WildFly's. */
  @Test
  default void nodeLeavesTheAuditFilesToTheServersHandler() {
    app().call("POST", DERIVE, object().put("path", "audited/once"));

    await()
        .atMost(SingleNode.SOON)
        .until(() -> !node().json("/status").at("/log/audit/failing").asBoolean(true));
    Path server = node().directory().resolve("server");
    assertThat(Stream.of("audit.log", "audit.log.0").map(server::resolve).filter(Files::exists))
        .hasSizeLessThan(2);
  }

  /** The exit code is not checked, because other tests may kill this server and so leave a gap. */
  @Test
  default void commandReadsEveryEventInTheServersFiles() throws IOException {
    app().call("POST", DERIVE, object().put("path", "audited/ü"));

    await()
        .atMost(SingleNode.SOON)
        .untilAsserted(() -> assertThat(audit("--name=audited/ü").out()).hasLineCount(1));
    int logged = node().server().auditLines().size();
    TestShell.Result all = audit();
    assertThat(all.out().lines().count()).isGreaterThanOrEqualTo(logged);
    assertThat(all.err()).doesNotContain("no audit events");
  }

  private TestShell.Result audit(String... options) throws IOException {
    List<Object> command = new ArrayList<>(List.of("audit"));
    command.addAll(List.of(options));
    try (Stream<Path> files = Files.list(node().directory().resolve("server"))) {
      List<Path> own =
          files.filter(file -> file.getFileName().toString().startsWith("audit.log")).toList();
      command.addAll(own.isEmpty() ? List.of(node().server().log()) : own);
    }
    return new TestShell().run(command.toArray());
  }

  private List<String> eventsOfTheApp() {
    return node().server().auditLines().stream()
        .map(StrictJson::object)
        .filter(line -> line.path("wallet").asString().equals(app().wallet().address()))
        .map(
            (ObjectNode line) ->
                line.get("event").asString() + " " + line.get("outcome").asString())
        .toList();
  }
}
