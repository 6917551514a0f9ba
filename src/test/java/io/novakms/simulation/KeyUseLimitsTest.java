package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.LockCalls.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.http.api.KeyGuard;
import io.novakms.keys.KeyUse;
import io.novakms.model.AppId;
import io.novakms.store.DataRecord;
import io.novakms.store.KeyRecordName;
import io.novakms.store.LedgerKeys;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.usage.UseLimits;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The bounds of the noted use, at a whole node in virtual time. */
@Tag("ci")
@Tag("mutation")
class KeyUseLimitsTest {
  private static final AppId APP = AppId.of(2);
  private static final int FIRST_OTHER = 100;
  private static final Duration TICKS = Duration.ofSeconds(30);

  private final ChangingCluster cluster =
      new ChangingCluster(161, 1, Map.of("KMS_DATA_DIR", "/data"));
  private final LockCalls owner = new LockCalls(cluster);
  private final Machine node = cluster.machines().get(0);

  @BeforeEach
  void awaitTheNoting() {
    cluster.pass(TICKS);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void listOfHundredThousandNamesIsCutAndHasEachGenerationAfterARestart() {
    new Rotator(cluster).rotate(node);
    new Rotator(cluster).rotate(node);
    notePaths(APP, 100_000, 2);
    assertThat(owner.derive(node, "straggler", 0)).isEmpty();

    restart();

    JsonNode list = list();
    assertThat(list.get("cut").propertyNames()).containsExactly("derived");
    assertThat(list.get("keys").size()).isBetween(1_000, 1_300);
    assertThat(list.findValuesAsString("name")).doesNotContain("straggler");
    assertThat(list.get("generations"))
        .map(row -> row.hasNonNull("last_used_hour_ms"))
        .containsExactly(true, false, true);
    assertThat(list.get("complete_since_ms")).isEqualTo(list.get("since_ms"));
  }

  @Test
  void appKeepsASmallShareIfOthersHaveFilledTheTotal() {
    copyRecord(recordOfPaths(2_000), 220);
    notePaths(APP, 2_000, 0);

    restart();

    JsonNode list = list();
    assertThat(list.get("cut").propertyNames()).containsExactly("derived");
    assertThat(list.get("keys").size()).isBetween(30, 50);
    assertThat(list.get("unknown")).isEmpty();
  }

  @Test
  void useOfAnAppBeyondTheMaximumIsNotStoredAndIsReportedAsUnknown() {
    copyRecord(recordOfPaths(1), UseLimits.MAX_APPS - 2);
    assertThat(list().get("unknown")).isEmpty();
    AppId last = AppId.of(1_000_000);
    notePaths(last, 1, 0);
    cluster.pass(TICKS);

    assertThat(owner.derive(node, "disk")).isEmpty();
    cluster.pass(TICKS);

    assertThat(record(last)).isPresent();
    assertThat(record(APP)).isEmpty();
    JsonNode list = list();
    assertThat(list.get("unknown")).singleElement().asString().contains("as many apps as it can");
    assertThat(list.get("complete_since_ms").isNull()).isTrue();
  }

  /** Notes use as requests do, which would take far longer. */
  private void notePaths(AppId app, int count, int generation) {
    KeyGuard guard = node.node().bean(KeyGuard.class);
    IntStream.range(0, count)
        .mapToObj(
            i -> new KeyUse(app, "user/" + i, "", Optional.empty(), Optional.empty(), generation))
        .forEach(guard::note);
  }

  /** Returns the record that the node writes for another app that has used so many paths. */
  private byte[] recordOfPaths(int count) {
    AppId other = AppId.of(FIRST_OTHER);
    notePaths(other, count, 0);
    cluster.pass(TICKS);
    return record(other).orElseThrow().ciphertext();
  }

  private void copyRecord(byte[] ciphertext, int apps) {
    RecordsUnderSecret stored = stored();
    IntStream.rangeClosed(1, apps)
        .forEach(i -> stored.putKeyRecord(usage(AppId.of(FIRST_OTHER + i)), ciphertext));
  }

  private Optional<DataRecord> record(AppId app) {
    return stored().get(LedgerKeys.NAMESPACE, usage(app).key());
  }

  private RecordsUnderSecret stored() {
    return node.node().store().under(node.offeredSecret().orElseThrow().hash());
  }

  private static KeyRecordName usage(AppId app) {
    return KeyRecordName.of("usage", app);
  }

  private void restart() {
    AtomicBoolean hasEnded = new AtomicBoolean();
    node.stop(() -> hasEnded.set(true));
    cluster.nodes().becomes(hasEnded::get);
    node.start();
    cluster.awaitSettled();
    cluster.pass(TICKS);
  }

  private JsonNode list() {
    return ok(owner.send(node, "keys/list", object()));
  }
}
