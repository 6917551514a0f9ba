package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.admin.AdminOperation;
import io.novakms.admin.RemoteAdmin;
import io.novakms.model.AppId;
import io.novakms.registry.Structs;
import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A chain that shows another app under an id, in a simulated cluster. */
@Tag("ci")
@Tag("mutation")
class AppIdsTest {
  private static final AppId APP = AppId.of(2);
  private static final String REASSIGNED = "app_id_reassigned";

  /** Long enough for a block, and for every cached reading to expire. */
  private static final Duration NOTICE = Duration.ofSeconds(40);

  private ChangingCluster cluster;
  private SimulatedChain chain;
  private AppClient app;
  private List<Machine> nodes;
  private Machine first;

  @BeforeEach
  void start() {
    cluster =
        new ChangingCluster(
            1, 3, Map.of("KMS_DATA_DIR", "/data", "REGISTRY_CACHE_TTL_SECONDS", "20"));
    chain = cluster.nodes().chain();
    app = cluster.app();
    nodes = cluster.members();
    first = nodes.get(0);
    show("shop", 100);
  }

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void anotherAppGetsNothingAtAnyNodeUntilAnOperatorConsents() {
    String key = key(first);
    assertThat(cluster.put(first, "wallet", "x", false).isOk()).isTrue();

    show("blog", 200);

    for (Machine node : nodes) {
      assertThat(List.of(derive(node), cluster.get(node, "wallet", false), listSecrets(node)))
          .extracting(Reply::code)
          .containsOnly(REASSIGNED);
      assertThat(asOwner(node, "/apps/2/locks/list").code()).isEqualTo(REASSIGNED);
      assertThat(findings(node)).contains(REASSIGNED);
    }
    JsonNode found = operate(AdminOperation.CHECK_APP, consent(0));
    assertThat(found.findValuesAsString("name")).containsExactlyInAnyOrder("shop", "blog");
    assertThatThrownBy(() -> operate(AdminOperation.ACCEPT_APP, consent(100)))
        .hasMessageContaining("another time");
    assertThat(derive(first).code()).isEqualTo(REASSIGNED);

    operate(AdminOperation.ACCEPT_APP, consent(200));
    cluster.pass(Duration.ofSeconds(12));

    for (Machine node : nodes) {
      assertThat(findings(node)).doesNotContain(REASSIGNED);
      assertThat(key(node)).isEqualTo(key);
      assertThat(listSecrets(node).isOk()).isTrue();
    }
  }

  @Test
  void appOfTheSameNameWithAnotherFirstVersionIsRefused() {
    key(first);

    chain.measure(APP, 1);
    show("shop", 200);

    assertThat(derive(first).code()).isEqualTo(REASSIGNED);
  }

  /** A chain that goes back can repeat its blocks' times. */
  @Test
  void appOfTheSameSecondWithAnotherNameAndFirstVersionIsRefused() {
    key(first);

    chain.measure(APP, 1);
    show("blog", 100);

    assertThat(nodes).extracting(node -> derive(node).code()).containsOnly(REASSIGNED);
  }

  @Test
  void appWhoseFirstVersionWasLostAndEnrolledAnewNeedsNoConsent() {
    String key = key(first);

    chain.measure(APP, 1);
    cluster.pass(NOTICE);

    assertThat(key(first)).isEqualTo(key);
  }

  @Test
  void renamingHandoverAndMoveNeedNoConsentOneAfterTheOther() {
    String key = key(first);

    show("store", 100);
    assertThat(key(first)).isEqualTo(key);
    chain.describe(APP, "store", 200, Structs.wallet(77));
    cluster.pass(NOTICE);
    assertThat(key(first)).isEqualTo(key);
    show("market", 200);

    assertThat(nodes).allSatisfy(node -> assertThat(key(node)).isEqualTo(key));
  }

  @Test
  void secretOfAnAppThatNeverCalledIsProtected() {
    assertThat(listSecrets(first).isOk()).isTrue();

    show("blog", 200);

    assertThat(derive(nodes.get(1)).code()).isEqualTo(REASSIGNED);
  }

  @Test
  void strangersRequestRecordsNothing() {
    chain.describe(APP, "shop", 100, Structs.wallet(77));
    cluster.pass(NOTICE);
    assertThat(listSecrets(first).code()).isEqualTo("forbidden");

    show("blog", 200);

    assertThat(derive(first).isOk()).isTrue();
  }

  @Test
  void appThatWasRecordedBeforeItsFirstVersionSurvivesAMove() {
    chain.forgetVersion(APP);
    cluster.pass(NOTICE);
    assertThat(listSecrets(first).isOk()).isTrue();

    chain.measure(APP, 1);
    show("shop", 200);

    assertThat(derive(first).isOk()).isTrue();
  }

  @Test
  void missingFirstVersionNeitherMatchesNorErasesTheRecordedOne() {
    key(first);
    chain.forgetVersion(APP);
    cluster.pass(NOTICE);
    assertThat(listSecrets(first).isOk()).isTrue();

    show("shop", 200);

    assertThat(listSecrets(first).code()).isEqualTo(REASSIGNED);
  }

  @Test
  void nodeWithAnOlderReadingDoesNotUndoAConsent() {
    Machine behind = nodes.get(1);
    key(behind);
    cluster.stall(behind, NOTICE.plusSeconds(15));
    chain.forgetVersion(APP);
    show("shop", 200);
    operate(AdminOperation.ACCEPT_APP, consent(200));
    cluster.pass(Duration.ofSeconds(2));

    key(behind);
    cluster.pass(NOTICE);

    assertThat(operate(AdminOperation.CHECK_APP, consent(0)).path("reassigned").asBoolean())
        .isFalse();
  }

  @Test
  void recordOutlastsARestartOfAllNodesAndIsEnforcedWithoutAMajority() {
    key(first);
    cluster.pass(NOTICE);
    nodes.forEach(Machine::kill);
    show("blog", 200);
    nodes.forEach(Machine::start);
    cluster.awaitSettled();

    cluster.isolate(List.of(first));

    assertThat(derive(first).code()).isEqualTo(REASSIGNED);
  }

  @Test
  void nodeWithoutAMajorityServesRemembersAndRecordsLater() {
    cluster.isolate(List.of(first));
    key(first);
    show("blog", 200);
    assertThat(derive(first).code()).isEqualTo(REASSIGNED);

    cluster.reconnect();
    cluster.pass(NOTICE);

    assertThat(derive(nodes.get(1)).code()).isEqualTo(REASSIGNED);
  }

  @Test
  void nodeThatMissedTheRecordDoesNotReplaceIt() {
    cluster.isolate(List.of(first));
    key(nodes.get(1));
    show("blog", 200);
    derive(first);

    cluster.reconnect();
    cluster.pass(Duration.ofMinutes(2));

    assertThat(nodes).extracting(node -> derive(node).code()).containsOnly(REASSIGNED);
  }

  @Test
  void findingEndsOnceTheOtherAppIsRevoked() {
    key(first);
    show("blog", 200);
    derive(first);
    cluster.pass(Duration.ofMinutes(3));
    assertThat(findings(first)).contains(REASSIGNED);

    chain.revoke(APP);
    cluster.pass(Duration.ofMinutes(2));

    assertThat(findings(first)).doesNotContain(REASSIGNED);
  }

  private void show(String name, long createdAt) {
    chain.describe(APP, name, createdAt, app.tee().wallet());
    cluster.pass(NOTICE);
  }

  private String key(Machine node) {
    return DataCalls.ok(derive(node)).path("key").asString();
  }

  private Reply derive(Machine node) {
    return new Rotator(cluster).tryDerive(node, 0);
  }

  private Reply listSecrets(Machine node) {
    return asOwner(node, "/apps/2/secrets/list");
  }

  private Reply asOwner(Machine node, String route) {
    return cluster.nodes().within(app.process(), () -> app.callAsPerson(node, route, object()));
  }

  private List<String> findings(Machine node) {
    return cluster.status(node).at("/node/findings").findValuesAsString("code");
  }

  private JsonNode operate(AdminOperation operation, ObjectNode request) {
    RemoteAdmin admin = first.node().bean(RemoteAdmin.class);
    return cluster
        .nodes()
        .within(first.process(), () -> admin.run(operation, request, target -> {}, done -> {}));
  }

  private static ObjectNode consent(long createdAt) {
    return object().put("app", APP.toString()).put("created_at", Long.toString(createdAt));
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
