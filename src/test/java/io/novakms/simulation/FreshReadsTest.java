package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.DataCalls.text;
import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.SimulatedDisk;
import io.novakms.message.ClaimPageRequest;
import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The promise {@code fresh}: a default read or list shows every acknowledged write, or fails. */
@Tag("ci")
@Tag("mutation")
class FreshReadsTest {
  private static final Map<String, String> JOURNALS =
      Map.of("KMS_DATA_DIR", "/data", "KMS_EMPTY_START", "ask", "KMS_CHAIN_GRACE_SECONDS", "3600");

  @AutoClose private ChangingCluster cluster;
  private Machine a;
  private Machine b;
  private Machine c;

  @Test
  void nodeThatMissedWritesShowsThem() {
    start(JOURNALS);
    writeWithoutC();
    cutOnly(a, c);

    JsonNode list = ok(get(c, ""));

    assertThat(keys(list)).containsExactly("created", "replaced");
    assertThat(list.path("fresh").asBoolean()).isTrue();
    assertThat(list.path("complete").asBoolean()).isTrue();
    assertThat(text(get(c, "key=replaced"))).isEqualTo("new");
    assertThat(ok(get(c, "key=created")).path("fresh").asBoolean()).isTrue();
    assertThat(get(c, "key=deleted").status()).isEqualTo(404);
  }

  @Test
  void nodeWithoutItsPeersServesItsCopyOnlyIfAskedForIt() {
    start(JOURNALS);
    writeWithoutC();

    for (String query : List.of("key=replaced", "key=deleted", "", "limit=10")) {
      Reply refused = get(c, query);
      assertThat(refused.code()).as(query).isEqualTo("undecided");
      assertThat(refused.toString()).contains("1 of 3 members", "consistent=false");
    }
    Reply own = get(c, "key=replaced&consistent=false");
    assertThat(text(own)).isEqualTo("old");
    assertThat(own.body().has("fresh")).isFalse();
    assertThat(keys(ok(get(c, "consistent=false")))).containsExactly("deleted", "replaced");
  }

  @Test
  void batchOfTheFormerJavaClientIsFreshAndLocalAsksForTheOwnCopy() {
    start(JOURNALS);
    writeWithoutC();
    ObjectNode batch = JsonNodeFactory.instance.objectNode();
    batch
        .putArray("operations")
        .add(DataCalls.key("replaced").put("op", "get").put("consistent", false))
        .add(DataCalls.key("replaced").put("op", "get").put("local", true));

    JsonNode results = ok(call(c, "POST", "/kms/batch", batch)).path("results");

    assertThat(results.findValuesAsString("status")).containsExactly("503", "200");
  }

  @Test
  void pagesOfALaggingNodeHaveEachKeyOnce() {
    start(JOURNALS);
    for (int i = 0; i < 9; i++) {
      ok(cluster.put(a, "p/" + i, "v", false));
    }
    cluster.pass(Duration.ofSeconds(2));
    cluster.isolate(List.of(c));
    for (int i = 0; i < 4; i++) {
      ok(call(a, "DELETE", "/kms/data", DataCalls.key("p/" + i)));
      ok(cluster.put(a, "p/" + (i + 4) + "x", "v", false));
    }
    cutOnly(a, c);

    JsonNode first = ok(get(c, "prefix=p/&limit=5"));
    JsonNode second = ok(get(c, "prefix=p/&limit=5&after=" + first.path("next").asString()));

    assertThat(keys(first)).containsExactly("p/4", "p/4x", "p/5", "p/5x", "p/6");
    assertThat(keys(second)).containsExactly("p/6x", "p/7", "p/7x", "p/8");
    assertThat(second.has("next")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"key=lock", "prefix=lock"})
  void conditionalWriteThatOnlyExistsAsAProposalIsShown(String query) {
    start(NO_JOURNAL);
    cluster.isolate(List.of(c));
    // The writer's push, which follows its decision, is lost.
    cluster
        .nodes()
        .network()
        .intercept(
            b,
            (from, request, answer) -> {
              if (!from.equals(a.name()) || a.isRunning() && !has(a, "lock")) {
                b.answer(from, request, answer);
              }
            });
    ok(cluster.put(a, "lock", "mine", true));
    a.kill();
    cluster.reconnect();
    assertThat(has(b, "lock")).isFalse();

    JsonNode shown = ok(get(c, query));

    assertThat(shown.toString()).contains("\"lock\"").doesNotContain("\"count\":0");
  }

  @Test
  void deletedKeyStaysAbsentWhileTheMembersForgetItOneAfterAnother() {
    start(Map.of("TOMBSTONE_RETENTION_MS", "60000", "SYNC_INTERVAL_SECONDS", "15"));
    ok(call(a, "DELETE", "/kms/data", DataCalls.key("deleted")));
    c.clock().setOffset(Duration.ofSeconds(8));
    cluster.pass(Duration.ofSeconds(45));
    Set<Integer> holders = new HashSet<>();

    for (int i = 0; i < 300 && !holders.contains(0); i++) {
      holders.add(holders("deleted").size());
      for (Machine node : cluster.machines()) {
        assertThat(get(node, "key=deleted").status()).isEqualTo(404);
      }
      cluster.pass(Duration.ofMillis(500));
    }

    assertThat(holders).contains(3, 2, 0);
  }

  @Test
  void memberThatHasForgottenATombstoneConfirmsItWithoutAClaim() {
    start(Map.of("TOMBSTONE_RETENTION_MS", "60000", "SYNC_INTERVAL_SECONDS", "15"));
    ok(call(a, "DELETE", "/kms/data", DataCalls.key("deleted")));
    c.clock().setOffset(Duration.ofSeconds(8));
    cluster.pass(Duration.ofSeconds(45));
    for (int i = 0; i < 1_500 && holders("deleted").size() == 3; i++) {
      cluster.pass(Duration.ofMillis(100));
    }
    List<Machine> holders = holders("deleted");
    assertThat(holders).hasSize(2);
    cluster.isolate(List.of(holders.get(1)));

    // A claim would begin only after a third of the write time-out.
    for (Machine node : cluster.machines()) {
      if (node != holders.get(1)) {
        assertThat(timeToFindAbsent(node, "deleted")).isLessThan(Duration.ofMillis(600));
      }
    }

    assertThat(holders("deleted")).isEqualTo(holders);
  }

  @Test
  void membersConfirmEachOthersCopiesInTheGracePeriod() {
    start(JOURNALS);
    ok(get(c, "key=replaced"));
    writeWithoutC();
    cluster.nodes().provider(1).silence(cluster.nodes().now() + Duration.ofDays(1).toNanos());
    cluster.nodes().provider(2).silence(cluster.nodes().now() + Duration.ofDays(1).toNanos());
    cluster.nodes().provider(3).silence(cluster.nodes().now() + Duration.ofDays(1).toNanos());
    cluster.pass(Duration.ofSeconds(30));
    cluster.reconnect();
    cluster.nodes().becomes(() -> cluster.machines().stream().allMatch(this::isInGrace));

    assertThat(text(get(c, "key=replaced"))).isEqualTo("new");
    assertThat(keys(ok(get(c, "")))).containsExactly("created", "replaced");
    assertThat(get(c, "key=deleted").status()).isEqualTo(503);
    assertThat(get(c, "key=replaced&consistent=true").status()).isEqualTo(503);
  }

  @Test
  void readsGoOnIfOneMemberIsDownAndAnotherHasRestarted() {
    start(JOURNALS);
    // The refusal leaves a promise, which the restarted member keeps.
    assertThat(cluster.put(a, "replaced", "new", true).status()).isEqualTo(409);
    c.kill();
    b.kill();
    b.start();
    cluster.pass(Duration.ofSeconds(30));

    assertThat(text(get(a, "key=replaced"))).isEqualTo("old");
    assertThat(text(get(b, "key=replaced"))).isEqualTo("old");
    assertThat(text(get(a, "key=replaced&consistent=true"))).isEqualTo("old");
  }

  @Test
  void statusShowsARestartedMemberThatHasAllRecordsButNotTheClaims() {
    start(NO_JOURNAL);
    c.refusedTypes().add(ClaimPageRequest.TYPE);
    b.kill();
    b.start();
    cluster.pass(Duration.ofSeconds(30));
    assertThat(cluster.status(b).at("/node/vouches").asBoolean()).isTrue();
    assertThat(awaitsClaims(b)).isTrue();

    c.refusedTypes().clear();
    cluster.pass(Duration.ofSeconds(30));

    assertThat(awaitsClaims(b)).isFalse();
  }

  @Test
  void memberDoesNotAwaitTheClaimsOfANativeOne() {
    start(NO_JOURNAL);
    cluster.nodes().addLegacyMember();
    cluster.nodes().addLegacyMember();
    cluster.pass(Duration.ofMinutes(1));
    b.kill();
    b.start();
    cluster.pass(Duration.ofMinutes(1));

    assertThat(b.node().claims().counts().isCaughtUp()).isFalse();
    assertThat(awaitsClaims(b)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/data", "none"})
  void readsGoOnAfterTheLossOfADiskAndAMachineIsAccepted(String directory) {
    start(Map.of("KMS_DATA_DIR", directory, "KMS_EMPTY_START", "ask"));
    boolean hasJournal = b.keepsJournal();
    c.kill();
    b.kill();
    if (hasJournal) {
      b.disk().overwriteWith(new SimulatedDisk());
    }
    b.start();
    cluster.pass(Duration.ofMinutes(1));
    assertThat(get(a, "key=replaced").status()).isEqualTo(503);

    new Remedies(cluster).lost(b, hasJournal ? "self" : "awaited");
    cluster.pass(Duration.ofSeconds(30));

    assertThat(text(get(a, "key=replaced"))).isEqualTo("old");
    assertThat(text(get(b, "key=replaced"))).isEqualTo("old");
    assertThat(get(b, "key=never").status()).isEqualTo(404);
  }

  @Test
  void lastMemberServesItsValuesOnceTheOthersAreDeclaredLost() {
    start(JOURNALS);
    cluster.isolate(List.of(a));
    Remedies operator = new Remedies(cluster);
    operator.lost(a, b.wallet().address());
    assertThat(get(a, "key=replaced").status()).isEqualTo(503);

    operator.lost(a, c.wallet().address());

    Reply read = get(a, "key=replaced");
    assertThat(text(read)).isEqualTo("old");
    assertThat(read.body().has("fresh")).isFalse();
    assertThat(ok(get(a, "")).path("complete").asBoolean()).isFalse();
    assertThat(get(a, "key=never").status()).isEqualTo(503);
  }

  @Test
  void memberThatHasAnsweredSinceItWasDeclaredLostIsNeededAgain() {
    start(JOURNALS);
    Remedies operator = new Remedies(cluster);
    operator.lost(a, b.wallet().address());
    operator.lost(a, c.wallet().address());
    ok(cluster.put(a, "heard", "v", false));
    cluster.pass(Duration.ofSeconds(1));

    cluster.isolate(List.of(a));
    ok(cluster.put(b, "replaced", "new", false));

    assertThat(get(a, "key=replaced").status()).isEqualTo(503);
    operator.lost(a, b.wallet().address());
    operator.lost(a, c.wallet().address());
    assertThat(text(get(a, "key=replaced"))).isEqualTo("old");
  }

  @Test
  void readsAreLocalUnderAWeakerWriteConcern() {
    start(Map.of("KMS_WRITE_CONCERN", "one"));
    writeWithoutC();

    assertThat(text(get(c, "key=replaced"))).isEqualTo("old");
    assertThat(ok(get(c, "")).has("fresh")).isFalse();
    assertThat(get(c, "consistent=true").toString()).contains("needs the write concern majority");
  }

  @Test
  void readsAreLocalBesideANativeMember() {
    start(Map.of());
    cluster.nodes().addLegacyMember();
    cluster.pass(Duration.ofMinutes(1));
    b.kill();
    c.kill();

    assertThat(text(get(a, "key=replaced"))).isEqualTo("old");
  }

  @Test
  void readsAreFreshAgainOnceTheNativeMemberHasLeft() {
    start(JOURNALS);
    cluster.nodes().addLegacyMember();
    cluster.pass(Duration.ofMinutes(1));
    assertThat(ok(get(a, "key=replaced")).has("fresh")).isFalse();

    cluster.nodes().removeLegacyMembers();
    cluster.pass(Duration.ofMinutes(3));

    assertThat(ok(get(a, "key=replaced")).has("fresh")).isTrue();
  }

  private void start(Map<String, String> settings) {
    cluster = new ChangingCluster(158, 3, settings);
    a = cluster.machines().get(0);
    b = cluster.machines().get(1);
    c = cluster.machines().get(2);
    ok(cluster.put(a, "replaced", "old", false));
    ok(cluster.put(a, "deleted", "old", false));
    cluster.pass(Duration.ofSeconds(20));
  }

  private boolean awaitsClaims(Machine node) {
    return cluster.status(node).requiredAt("/node/awaits_claims").booleanValue();
  }

  private void writeWithoutC() {
    cluster.isolate(List.of(c));
    ok(cluster.put(a, "replaced", "new", false));
    ok(cluster.put(a, "created", "new", true));
    ok(call(a, "DELETE", "/kms/data", DataCalls.key("deleted")));
  }

  /** Lets {@code reader} ask the third member, which can't push to it, and never the writer. */
  private void cutOnly(Machine writer, Machine reader) {
    cluster.reconnect();
    cluster.nodes().network().cut(new Network.Link(writer.name(), reader.name()));
    cluster.nodes().network().cut(new Network.Link(reader.name(), writer.name()));
  }

  private Duration timeToFindAbsent(Machine node, String key) {
    AppClient app = cluster.app();
    Supplier<Duration> read =
        () -> {
          // The first read finds out which member is silent.
          ok(app.get(node, "/kms/data?key=replaced"));
          long begun = cluster.nodes().now();
          assertThat(app.get(node, "/kms/data?key=" + key).status()).isEqualTo(404);
          return Duration.ofNanos(cluster.nodes().now() - begun);
        };
    return cluster.nodes().within(app.process(), read::get);
  }

  private List<Machine> holders(String name) {
    return cluster.machines().stream().filter(node -> has(node, name)).toList();
  }

  private static boolean has(Machine node, String name) {
    return History.contents(node).keySet().stream().anyMatch(key -> key.endsWith("/" + name));
  }

  private boolean isInGrace(Machine node) {
    return node.node().gate().isInGrace();
  }

  private Reply get(Machine node, String query) {
    AppClient app = cluster.app();
    String route = query.isEmpty() ? "/kms/data" : "/kms/data?" + query;
    return cluster.nodes().within(app.process(), () -> app.get(node, route));
  }

  private Reply call(Machine node, String method, String route, ObjectNode body) {
    AppClient app = cluster.app();
    return cluster.nodes().within(app.process(), () -> app.call(node, method, route, body));
  }

  private static List<String> keys(JsonNode list) {
    return list.path("keys").valueStream().map(JsonNode::asString).toList();
  }
}
