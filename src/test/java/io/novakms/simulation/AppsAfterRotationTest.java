package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Which apps get keys of generation 0 without naming it, and what an upgrade records. */
@Tag("ci")
@Tag("mutation")
class AppsAfterRotationTest {
  private static final String REQUIRED = "generation_required";
  private static final String DERIVE = "/kms/derive";
  private static final Duration NOTICE = Duration.ofSeconds(40);

  private final ChangingCluster cluster =
      new ChangingCluster(
          1, 0, Map.of("KMS_DATA_DIR", "/data", "REGISTRY_CACHE_TTL_SECONDS", "20"));
  private final Rotator rotator = new Rotator(cluster);
  private final List<Machine> nodes = List.of(cluster.add(), cluster.add(), cluster.add());
  private final Machine first = nodes.get(0);
  private final Machine last = nodes.get(2);

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void appEnrolledAfterTheRotationMustNameAGenerationForEveryKindOfKey() {
    start();
    rotator.rotate(first);
    AppClient later = enroll(3);

    for (Machine node : nodes) {
      for (String route : List.of(DERIVE, "/kms/public-key", "/kms/sign")) {
        assertThat(call(later, node, route, unnamed()).code()).as(route).isEqualTo(REQUIRED);
        assertThat(call(later, node, route, unnamed().put("generation", 0)).isOk()).isTrue();
        assertThat(call(later, node, route, unnamed().put("generation", 1)).isOk()).isTrue();
        assertThat(call(later, node, route, unnamed().without("default_generation")).isOk())
            .as("an older client")
            .isTrue();
      }
    }
    ObjectNode batch = JsonNodeFactory.instance.objectNode();
    batch.withArray("operations").add(unnamed().put("op", "derive"));
    assertThat(call(later, first, "/kms/batch", batch).body().at("/results/0/code").asString())
        .isEqualTo(REQUIRED);
    assertThat(call(later, first, DERIVE, unnamed().put("path", "nova-kms/version")).isOk())
        .isTrue();
    assertThat(call(later, first, DERIVE, unnamed()).message())
        .contains("NOVA_KMS_CLIENT_GENERATION", "which is 1", "other keys and addresses", "name 0");
  }

  @Test
  void appsFromBeforeKeepTheirDefaultEvenIfTheyNeverCalledAndLaterOnesNeverGetIt() {
    start();
    String key = rotator.derive(first, 0);
    AppClient idle = enroll(3);
    rotator.rotate(first);
    AppClient between = enroll(4);

    rotator.rotate(last);
    nodes.forEach(Machine::kill);
    nodes.forEach(Machine::start);
    cluster.awaitSettled();
    cluster.pass(NOTICE);
    cluster.isolate(List.of(first));

    assertThat(call(cluster.app(), first, DERIVE, unnamed()).body().path("key").asString())
        .isEqualTo(key);
    assertThat(call(idle, first, DERIVE, unnamed()).isOk()).isTrue();
    assertThat(call(between, first, DERIVE, unnamed()).code()).isEqualTo(REQUIRED);
  }

  @Test
  void clusterThatNeverRotatedRefusesNoApp() {
    start();
    cluster.pass(NOTICE);

    assertThat(call(enroll(3), first, DERIVE, unnamed()).isOk()).isTrue();
  }

  @Test
  void appWithDataKeepsItsDefaultIfTheRegistryLacksLowerIds() {
    start();
    AppClient beyondAGap = enroll(9);
    DataCalls.ok(
        cluster
            .nodes()
            .within(
                beyondAGap.process(),
                () -> beyondAGap.call(first, "PUT", "/kms/data", DataCalls.value("a", "b"))));

    rotator.rotate(first);
    cluster.pass(NOTICE);

    assertThat(call(beyondAGap, first, DERIVE, unnamed()).isOk()).isTrue();
  }

  @Test
  void startOfKeyRecordsIsTheMomentForAClusterThatRotatedBefore() {
    List<String> claims = List.of("ledger_claim", "ledger_accept", "claim_batch");
    nodes.forEach(node -> node.refusedTypes().addAll(claims));
    start();
    rotator.rotate(first);
    AppClient beforeTheStart = enroll(3);
    assertThat(call(beforeTheStart, first, DERIVE, unnamed()).isOk()).isTrue();

    nodes.forEach(node -> node.refusedTypes().clear());
    cluster.pass(NOTICE.multipliedBy(3));

    assertThat(call(beforeTheStart, first, DERIVE, unnamed()).isOk()).isTrue();
    assertThat(call(enroll(4), first, DERIVE, unnamed()).code()).isEqualTo(REQUIRED);
  }

  @Test
  void startOfKeyRecordsRecordsAnAppThatHasDataAndDoesNotCall() {
    startBesideNativeMember();
    DataCalls.ok(cluster.put(last, "wallet", "x", false));
    cluster.nodes().removeLegacyMembers();
    cluster.pass(NOTICE.multipliedBy(5));

    cluster.nodes().chain().describe(AppId.of(2), "blog", 200, cluster.app().tee().wallet());
    cluster.pass(NOTICE);

    assertThat(cluster.get(first, "wallet", false).code()).isEqualTo("app_id_reassigned");
  }

  @Test
  void noIdIsRefusedWhileAMemberIsNative() {
    startBesideNativeMember();
    rotator.derive(first, 0);

    cluster.nodes().chain().describe(AppId.of(2), "blog", 200, cluster.app().tee().wallet());
    cluster.pass(NOTICE);

    assertThat(rotator.tryDerive(first, 0).isOk()).isTrue();
  }

  private void start() {
    cluster.nodes().serving();
    cluster.awaitSettled();
  }

  private void startBesideNativeMember() {
    cluster.nodes().servingBesideNativeMember();
    cluster.pass(NOTICE.multipliedBy(2));
  }

  private AppClient enroll(int id) {
    AppClient app = cluster.nodes().app(AppId.of(id));
    cluster.pass(Rotator.NOTICE);
    return app;
  }

  private Reply call(AppClient app, Machine node, String route, ObjectNode body) {
    return cluster.nodes().within(app.process(), () -> app.call(node, "POST", route, body));
  }

  /** Returns a request that suits each route of keys, from a caller that names no generation. */
  private static ObjectNode unnamed() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("path", "disk")
        .put("key", "treasury")
        .put("algorithm", "secp256k1")
        .put("message", "hi there")
        .put("default_generation", true);
  }
}
