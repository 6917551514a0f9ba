package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StoredValues;
import io.novakms.model.AppId;
import io.novakms.model.WriteConcern;
import io.novakms.store.TestStores;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What a starting member costs on slow links: the bytes between all nodes, and the time. */
@Tag("ci")
class CatchUpTrafficTest {
  private static final AppId APP = AppId.of(2);
  private static final Duration TICK = Duration.ofSeconds(5);
  private static final Duration ROUND_TRIP = Duration.ofMillis(200);
  private static final Map<String, String> SETTINGS =
      Map.of(
          "KMS_DATA_DIR", "/data",
          "KMS_NODE_TICK_SECONDS", "5",
          "CHAIN_TIMEOUT_SECONDS", "5",
          "MAX_APP_STORAGE_BYTES", "60000000");

  private final DataCalls calls = new DataCalls(1, 3, SETTINGS);
  private final QuietNodes nodes = calls.nodes;
  private final Machine third = calls.node(2);

  private record Cost(long bytes, Duration closed) {}

  @AfterEach
  void stop() {
    calls.close();
  }

  @Test
  void restartWithAJournalMovesTheDifference() {
    restartWithJournal(500, 10_000);
  }

  @Tag("long")
  @Test
  void tenTimesTheStoreCostsARestartNoMore() {
    restartWithJournal(5_000, 10_000);
  }

  private void restartWithJournal(int records, int valueBytes) {
    fill(records, valueBytes);
    nodes.network().spread(ROUND_TRIP, 10);
    third.kill();
    for (int i = 0; i < 50; i++) {
      DataCalls.ok(calls.send(i % 2, DataCalls.value("key-" + i, "changed")));
    }

    Cost cost = costOfStarting(third);

    System.out.println("restart with " + records + " records: " + cost);
    assertThat(cost.bytes()).isLessThan(2_000_000);
    assertThat(cost.closed()).isLessThanOrEqualTo(TICK.multipliedBy(3));
  }

  @ParameterizedTest
  @CsvSource({"false, 12, 780000, 5", "true, 12, 780000, 2", "true, 3000, 2000, 5"})
  void emptyNodeReceivesAboutOneCopy(boolean isNew, int records, int valueBytes, int megabits) {
    long copy = fill(records, valueBytes);
    nodes.network().spread(ROUND_TRIP, megabits);

    Cost cost = costOfStarting(isNew ? newMember() : withoutJournal());

    System.out.println("empty node, " + records + " records, a copy of " + copy + ": " + cost);
    assertThat((double) cost.bytes() / copy).isBetween(0.9, 1.3);
  }

  @ParameterizedTest
  @CsvSource({"false, journal_lost", "true, copying_data"})
  void statusShowsTheProgressAndNeitherARemedyNorAFault(boolean isNew, String finding) {
    fill(8, 780_000);
    nodes.network().spread(ROUND_TRIP, 2);
    Machine empty = isNew ? newMember() : withoutJournal();

    empty.start();
    nodes.becomes(() -> empty.contents().size() >= 4);
    int held = empty.allRecords().size();

    JsonNode status = nodes.within(calls.app.process(), () -> calls.app.status(empty));
    assertThat(status.at("/node/findings"))
        .filteredOn(one -> one.path("code").asString().equals(finding))
        .singleElement()
        .asString()
        .containsPattern(
            "records from member 0x\\w+: (%d|%d|%d) received, about \\d\\d%% done"
                .formatted(held - 1, held, held + 1));
    assertThat(status.toString()).doesNotContain("lost self", "in time", "peers tried");
  }

  private Machine withoutJournal() {
    third.kill();
    third.disk().removeAll();
    return third;
  }

  private Machine newMember() {
    Map<String, String> settings = SimulatedChain.settings();
    settings.putAll(SETTINGS);
    settings.put("KMS_BOOTSTRAP", "wait");
    return nodes.add(SimulatedSettings.load(settings));
  }

  /** Stores the values at all members, and returns the bytes of pushing them to one. */
  private long fill(int records, int valueBytes) {
    calls.awaitWell();
    nodes.network().spread(Duration.ofMillis(1), 10_000);
    long before = nodes.network().lines().bytes();
    Machine first = calls.node(0);
    var key = first.offeredSecret().orElseThrow().keys().dataKey(APP);
    byte[] sealed =
        new StoredValues(CryptoProviders.available()).seal(key, new byte[valueBytes], new byte[1]);
    nodes.within(
        first.process(),
        () -> {
          for (int i = 0; i < records; i++) {
            TestStores.put(first.node().store(), APP, "key-" + i, sealed, 0);
            if (i % 500 == 499 || i == records - 1) {
              first.node().push().flush(WriteConcern.ALL, Long.MAX_VALUE, Duration.ofMinutes(1));
            }
          }
          return true;
        });
    long copy = (nodes.network().lines().bytes() - before) / 2;
    nodes.pass(TICK.multipliedBy(2));
    return copy;
  }

  /** Counts until every member has caught up, and knows that the others hold all its records. */
  private Cost costOfStarting(Machine node) {
    long before = nodes.network().lines().bytes();
    long begun = nodes.now();
    node.start();
    nodes.becomes(node::isOpen);
    Duration closed = Duration.ofNanos(nodes.now() - begun);
    assertThat(History.contents(node)).isEqualTo(History.contents(calls.node(0)));
    calls.awaitWell();
    nodes.pass(TICK.multipliedBy(4));
    assertThat(nodes.machines()).allMatch(member -> member.node().push().lacking().isEmpty());
    return new Cost(nodes.network().lines().bytes() - before, closed);
  }
}
