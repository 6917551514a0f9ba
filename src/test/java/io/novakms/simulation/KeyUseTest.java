package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.debt.StoreTrust;
import io.novakms.model.AppId;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.node.DrainResult;
import io.novakms.store.Change;
import io.novakms.trust.TrustEvent;
import io.novakms.usage.UsePoll;
import io.novakms.usage.UseReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The noted use of keys in clusters of whole nodes, in virtual time. */
@Tag("ci")
@Tag("mutation")
class KeyUseTest {
  private static final AppId APP = AppId.of(2);
  private static final Duration TICKS = Duration.ofSeconds(20);
  private static final String LAST_USE = "last_used_hour_ms";

  private ChangingCluster cluster;
  private long since;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void anyNodeListsAUseAtOnceAndAnotherAppDoesNot() {
    start(Map.of());
    AppId other = AppId.of(77);
    cluster.nodes().app(other);

    derive(node(1), "disk");
    JsonNode list = list(node(0));

    assertThat(list.findValuesAsString("name")).containsExactly("disk");
    assertThat(nowMs() - list.at("/generations/0/" + LAST_USE).asLong()).isBetween(0L, 3_600_000L);
    assertThat(completeSince(list)).isEqualTo(since);
    assertThat(report(node(2)).apps()).containsOnlyKeys(APP);
  }

  @Test
  void idleClusterAndRepeatedUseWriteNothingAndTheNextHourWritesOnce() {
    start(Map.of("KMS_NODE_TICK_SECONDS", "15"));
    derive(node(0), "disk");
    cluster.pass(TICKS);
    List<Change> written = node(0).allRecords();
    long rounds = rounds();

    cluster.machines().forEach(node -> derive(node, "disk"));
    cluster.pass(Duration.ofMillis(3_600_000 - nowMs() % 3_600_000).plus(TICKS));
    assertThat(node(0).allRecords()).isEqualTo(written);
    assertThat(rounds()).isEqualTo(rounds);

    derive(node(1), "disk");
    cluster.pass(TICKS);
    assertThat(rounds()).as("a claim and its proposal").isEqualTo(rounds + 2);
  }

  @Test
  void concurrentNotesOfAllNodesSurviveAPowerCut() {
    start(Map.of());
    cluster.machines().forEach(node -> derive(node, node.name()));
    cluster.pass(TICKS);

    cluster.machines().forEach(Machine::cutPower);
    cluster.machines().forEach(Machine::start);
    settle();

    JsonNode list = list(node(0));
    assertThat(list.findValuesAsString("name"))
        .containsExactlyElementsOf(cluster.machines().stream().map(Machine::name).toList());
    assertThat(list.get("since_ms").asLong()).isEqualTo(since);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void orderlyRestartsLoseNoUseAndLeaveNoGap(boolean hasJournals) {
    start(hasJournals ? Map.of() : NO_JOURNAL);

    for (Machine node : cluster.machines()) {
      derive(node, node.name());
      stop(node);
      node.start();
      settle();
    }

    JsonNode list = list(node(0));
    assertThat(list.findValuesAsString("name")).hasSize(3);
    assertThat(completeSince(list)).isEqualTo(since);
  }

  @Test
  void replacementOfEveryDrainedNodeLosesNoUseAndLeavesNoGap() {
    start(NO_JOURNAL);

    for (Machine old : cluster.machines()) {
      cluster.add().start();
      settle();
      derive(old, old.name());
      drain(old);
      old.kill();
      cluster.remove(old);
      settle();
    }

    JsonNode list = list(node(3));
    assertThat(list.findValuesAsString("name")).hasSize(3);
    assertThat(completeSince(list)).isEqualTo(since);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void membersThatAreDownButHaveAllValuesDelayNoDrain(int down) {
    start(Map.of());
    ok(cluster.put(node(0), "key", "value", false));
    cluster.pass(TICKS);
    cluster.machines().subList(1, 1 + down).forEach(this::stop);
    long begunAt = nowMs();

    DrainResult result = drain(node(0));

    assertThat(result.complete()).as(result.toString()).isTrue();
    assertThat(result.notReplicated()).isZero();
    assertThat(nowMs() - begunAt).isLessThan(5_000);
  }

  @Test
  void lastMemberThatHasDeliveredAllValuesStopsWithoutWaitingForAMajority() {
    start(Map.of());
    ok(cluster.put(node(0), "key", "value", false));
    cluster.pass(TICKS);
    cluster.machines().subList(1, 3).forEach(this::stop);
    long begunAt = nowMs();

    DrainResult result =
        cluster.nodes().within(node(0).process(), () -> node(0).node().maintenance().stop(TICKS));

    assertThat(result.complete()).as(result.toString()).isTrue();
    assertThat(nowMs() - begunAt).isLessThan(3_000);
  }

  @Test
  void useBeforeARotationStaysListedBesideThatOfTheNewGeneration() {
    start(Map.of());
    derive(node(0), "written");
    cluster.pass(TICKS);
    Rotator rotator = new Rotator(cluster);
    SecretHash next = rotator.prepare(node(0)).candidate().hash();
    derive(node(1), "just before");

    rotator.reset();
    rotator.awaitServing(next);
    rotator.derive(node(2), 1);
    for (Machine node : cluster.machines()) {
      stop(node);
      node.start();
      settle();
    }

    JsonNode list = list(node(0));
    assertThat(list.get("keys"))
        .map(key -> key.get("name").asString() + " " + key.get("generation"))
        .containsExactly("disk 1", "just before 0", "written 0");
    assertThat(list.get("generations")).hasSize(2).allMatch(row -> row.hasNonNull(LAST_USE));
    assertThat(completeSince(list)).isEqualTo(since);
  }

  @Test
  void olderBackupHidesNoLaterUse() {
    start(Map.of());
    BackupCalls.Backup backup = backUpAfterUseOf("before");
    derive(node(1), "after");
    cluster.pass(TICKS);

    assertThat(new Remedies(cluster).restore(node(0), backup)).isTrue();

    // After a restart, only the record has the use.
    cluster.machines().forEach(this::stop);
    cluster.machines().forEach(Machine::start);
    settle();
    JsonNode list = list(node(0));
    assertThat(list.findValuesAsString("name")).containsExactly("after", "before");
    assertThat(completeSince(list)).isEqualTo(since);
  }

  @Test
  void restoredClusterListsTheBackupsUseAndClaimsNothingAboutTheTimeBefore() {
    start(Map.of());
    BackupCalls.Backup backup = backUpAfterUseOf("before");
    derive(node(1), "lost");
    cluster.pass(TICKS);
    cluster.machines().forEach(Machine::kill);
    cluster.machines().forEach(node -> node.disk().removeAll());
    long lostAt = nowMs();
    cluster.machines().forEach(Machine::start);
    cluster.nodes().becomes(() -> node(0).isClosedFor(Reason.JOURNAL_LOST));

    new Remedies(cluster).restore(node(0), backup);
    settle();

    JsonNode list = list(node(1));
    assertThat(list.findValuesAsString("name")).containsExactly("before");
    assertThat(completeSince(list)).isGreaterThan(lostAt);
  }

  @Test
  void memberThatIsCutOffMakesTheListIncompleteAndKeepsItsNotes() {
    start(Map.of());
    cluster.isolate(List.of(node(2)));
    derive(node(2), "hidden");
    cluster.pass(TICKS);

    assertIncomplete(list(node(0)), node(2), "did not respond");

    cluster.reconnect();
    cluster.pass(Duration.ofMinutes(2));
    node(2).kill();
    assertThat(list(node(0)).findValuesAsString("name")).containsExactly("hidden");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void crashBeforeANoteIsWrittenLeavesAGap(boolean hasJournals) {
    start(hasJournals ? Map.of() : NO_JOURNAL);

    assertGapAfterLostUse(node(2));
  }

  @Test
  void crashAfterAResumeLeavesAGap() {
    start(Map.of());
    drain(node(2));
    cluster.nodes().within(node(2).process(), () -> resumeAndCutOff(node(2)));

    assertGapAfterLostUse(node(2));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void crashInTheMomentOfOpeningLeavesAGap(boolean hasJournals) {
    start(hasJournals ? Map.of() : NO_JOURNAL);
    stop(node(2));
    node(2).start();
    while (!node(2).isOpen()) {
      cluster.pass(Duration.ofNanos(50_000));
    }
    long openedAt = nowMs();

    node(2).cutPower();
    node(2).start();
    settle();

    assertThat(completeSince(list(node(0)))).isGreaterThanOrEqualTo(openedAt);
  }

  @Test
  void orderlyStopWithoutAMajorityLeavesAGap() {
    start(Map.of());
    cluster.isolate(List.of(node(2)));
    derive(node(2), "lost");
    long usedAt = nowMs();

    stop(node(2));
    cluster.reconnect();
    node(2).start();
    settle();

    assertThat(completeSince(list(node(0)))).isGreaterThan(usedAt);
  }

  @Test
  void crashedNodeThatIsRemovedLeavesAGapThatEndsWhenItCanNoLongerServe() {
    start(Map.of());
    derive(node(2), "lost");
    node(2).kill();
    cluster.remove(node(2));
    cluster.awaitSettled();
    long removedAt = nowMs();

    assertIncomplete(list(node(0)), node(2), "without storing its last notes");

    cluster.pass(Duration.ofMinutes(3));
    assertThat(completeSince(list(node(0)))).isGreaterThan(removedAt + 15_000);
  }

  @Test
  void nativeMemberLeavesAGapAlsoAfterItsRemoval() {
    start(Map.of());
    cluster.nodes().addLegacyMember();
    cluster.pass(Duration.ofMinutes(2));
    assertThat(list(node(0)).get("unknown").toString()).contains("notes no use");

    long removedAt = nowMs();
    cluster.nodes().removeLegacyMembers();
    cluster.pass(Duration.ofMinutes(5));

    assertThat(completeSince(list(node(0)))).isGreaterThan(removedAt);
  }

  @Test
  void acceptedLossOfDataLeavesAGapEvenAfterAnOrderlyStop() {
    start(Map.of());
    stop(node(1));
    cluster.isolate(List.of(node(1)));
    node(1).removeJournal();
    node(1).start();
    cluster.nodes().becomes(() -> node(1).node().bean(StoreTrust.class).current().isLost());
    long lostAt = nowMs();

    node(1).node().bean(StoreTrust.class).apply(TrustEvent.Simple.LOSS_ACCEPTED);
    cluster.reconnect();
    settle();

    assertThat(completeSince(list(node(0)))).isGreaterThan(lostAt);
  }

  @Test
  void thousandsOfPathsAreCutAndStaySmall() {
    start(Map.of());
    for (int batch = 0; batch < 40; batch++) {
      ObjectNode body = object();
      ArrayNode operations = body.putArray("operations");
      for (int i = 0; i < 100; i++) {
        operations.addObject().put("op", "derive").put("path", "user/" + batch + "/" + i);
      }
      call(node(batch % 3), "/kms/batch", body);
    }
    call(node(0), "/kms/sign", object().put("key", "wallet").put("message", "aGk="));
    cluster.pass(Duration.ofMinutes(3));

    JsonNode list = list(node(1));

    assertThat(list.get("cut").propertyNames()).containsExactly("derived");
    assertThat(list.at("/keys/0/name").asString()).isEqualTo("wallet");
    assertThat(list.get("keys").size()).isBetween(1_000, 1_300);
    assertThat(node(2).allRecords())
        .allMatch(change -> change.record().ciphertextBytes() < 64 << 10);
    assertThat(node(2).node().store().under(hash()).storage()).isEmpty();
  }

  private BackupCalls.Backup backUpAfterUseOf(String path) {
    ok(cluster.put(node(0), "key", "value", false));
    derive(node(0), path);
    cluster.pass(TICKS);
    return new Remedies(cluster).backUp(node(0));
  }

  private void assertGapAfterLostUse(Machine node) {
    cluster.isolate(List.of(node));
    derive(node, "lost");
    long usedAt = nowMs();
    node.cutPower();
    cluster.reconnect();
    node.start();
    settle();

    JsonNode list = list(node(0));
    assertThat(list.get("keys")).isEmpty();
    assertThat(list.get("since_ms").asLong()).isEqualTo(since);
    assertThat(completeSince(list)).isGreaterThan(usedAt);
  }

  private static void assertIncomplete(JsonNode list, Machine cause, String why) {
    assertThat(list.get("complete_since_ms").isNull()).as(list.toString()).isTrue();
    assertThat(list.get("unknown"))
        .singleElement()
        .asString()
        .contains(cause.wallet().address(), why);
  }

  private static long completeSince(JsonNode list) {
    assertThat(list.get("unknown")).isEmpty();
    return list.get("complete_since_ms").longValue();
  }

  private void start(Map<String, String> settings) {
    cluster = new ChangingCluster(161, 3, settings);
    cluster.pass(Duration.ofSeconds(90));
    since = completeSince(list(node(0)));
    assertThat(since).isLessThan(nowMs() - TICKS.toMillis());
    // The first call to a node waits for the registry. Probes do not count as use of a key.
    cluster.machines().forEach(node -> derive(node, "nova-kms/version"));
  }

  private void settle() {
    cluster.awaitSettled();
    cluster.pass(TICKS);
  }

  private void stop(Machine node) {
    AtomicBoolean hasEnded = new AtomicBoolean();
    node.stop(() -> hasEnded.set(true));
    cluster.nodes().becomes(hasEnded::get);
  }

  private DrainResult drain(Machine node) {
    return cluster.nodes().within(node.process(), () -> node.node().maintenance().drain(TICKS));
  }

  /** Leaves no time in which a tick could send the marker. */
  private boolean resumeAndCutOff(Machine node) {
    node.node().maintenance().resume();
    cluster.isolate(List.of(node));
    return true;
  }

  private void derive(Machine node, String path) {
    call(node, "/kms/derive", object().put("path", path));
  }

  private void call(Machine node, String route, ObjectNode body) {
    AppClient app = cluster.app();
    ok(cluster.nodes().within(app.process(), () -> app.call(node, "POST", route, body)));
  }

  private JsonNode list(Machine node) {
    AppClient owner = cluster.app();
    String route = "/apps/" + APP + "/keys/list";
    return ok(
        cluster.nodes().within(owner.process(), () -> owner.callAsPerson(node, route, object())));
  }

  private UseReport report(Machine node) {
    UsePoll poll = node.node().bean(UsePoll.class);
    return cluster
        .nodes()
        .within(node.process(), () -> poll.generationsOfAll(node.offeredSecret().orElseThrow()));
  }

  private SecretHash hash() {
    return node(0).offeredSecret().orElseThrow().hash();
  }

  private long rounds() {
    return cluster.machines().stream()
        .mapToLong(node -> node.node().claims().counts().rounds())
        .sum();
  }

  private long nowMs() {
    return MachineClock.BEGINNING.plusNanos(cluster.nodes().now()).toEpochMilli();
  }

  private Machine node(int index) {
    return cluster.machines().get(index);
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
