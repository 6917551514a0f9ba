package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.cli.TestShell;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What only WildFly has. */
interface WildFlyContract extends NodeContract {
  @Test
  default void serverThatRunsIsNeitherSetUpNorTakenBack() {
    WildFly server = (WildFly) node().server();

    assertThatThrownBy(() -> server.configure(Map.of())).hasMessageContaining("stop the server");
    assertThatThrownBy(server::restore).hasMessageContaining("stop the server");
    assertThat(node().get("/health").statusCode()).isEqualTo(200);
  }

  @Test
  default void managementPortAnswersHealthWithoutAPasswordButNoMetrics() {
    URI health = node().server().healthUrl("live");

    assertThat(node().get(health).orElseThrow().statusCode()).isEqualTo(200);
    assertThat(node().get(health.resolve("/metrics")).orElseThrow().statusCode()).isEqualTo(401);
  }

  @Test
  default void localUserNeedsOnlyTheServersDirectory() {
    Path home = ((WildFly) node().server()).home();
    String script = Path.of("server-config/tools/node-control.sh").toAbsolutePath().toString();
    Map<String, String> environment =
        Map.of("SERVER_HOME", home.toString(), "JAVA_HOME", Jdks.ofThisTest().toString());
    Command tick = new Command(List.of("sh", script, "tick"), node().directory(), environment);

    assertThat(tick.run(Duration.ofMinutes(2))).startsWith("a tick");
    assertThat(new TestShell().run("node", "tick", "--dir", home).ok().out()).startsWith("A tick");
  }
}
