package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.LockCalls.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Every route of keys notes their use and requires a generation after a rotation, at one node. */
class KeyOperationsGuardTest {
  @AutoClose private final ChangingCluster cluster = new ChangingCluster(163, 1, Map.of());
  private final LockCalls owner = new LockCalls(cluster);
  private final Machine node = cluster.machines().get(0);

  @ParameterizedTest
  @ValueSource(strings = {"/kms/derive", "/kms/public-key", "/kms/sign"})
  void useIsListedAndAProbeIsNot(String route) {
    ok(owner.use(node, "/kms/derive", request("nova-kms/version")));
    ok(owner.use(node, route, request("agent")));

    assertThat(ok(owner.send(node, "keys/list", object())).findValuesAsString("name"))
        .containsExactly("agent");
  }

  @Test
  void appEnrolledAfterARotationGetsNoKeyWithoutAGeneration() {
    new Rotator(cluster).rotate(node);
    AppClient later = cluster.nodes().app(AppId.of(3));
    cluster.pass(Rotator.NOTICE);

    for (String route : List.of("/kms/derive", "/kms/public-key", "/kms/sign")) {
      ObjectNode body = request("agent").put("default_generation", true);
      assertThat(
              cluster.nodes().within(later.process(), () -> later.call(node, "POST", route, body)))
          .as(route)
          .returns("generation_required", reply -> reply.code());
    }
  }

  private static ObjectNode request(String name) {
    return object().put("path", name).put("key", name).put("message", "hi there");
  }
}
