package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.DevChain;
import io.novakms.testing.FrozenCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Imports the output of {@code registry apps --json} of earlier releases. */
class ReleasedExportsTest extends OnAnvil {
  static List<FrozenCluster> exporters() {
    return FrozenCluster.since("1.9.0");
  }

  @ParameterizedTest
  @MethodSource("exporters")
  void exportFillsANewRegistry(FrozenCluster frozen) throws IOException {
    deploy().ok();

    change("import", frozen.unpack("apps.json", directory)).ok();

    JsonNode app = shell.run("registry", "apps", "--app", 2, "--json").json().at("/apps/0");
    assertThat(List.of("/name", "/owner", "/status", "/versions/0/name", "/versions/0/status"))
        .map(field -> app.at(field).asString())
        .containsExactly("shop", DevChain.OWNER.address(), "ACTIVE", "shop", "ENROLLED");
  }
}
