package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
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
}
