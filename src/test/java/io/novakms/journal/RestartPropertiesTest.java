package io.novakms.journal;

import static io.novakms.journal.JournaledNode.RETENTION_MS;
import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.StoreFullException;
import io.novakms.store.TestStores;
import io.novakms.store.VectorClock;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** Compares a store before and after each restart in a generated history. */
class RestartPropertiesTest {
  enum Action {
    PUT,
    PUT_WITH_TTL,
    DELETE,
    MERGE,
    WAIT,
    WAIT_LONG,
    BACK_UP,
    RESTORE,
    COMPACT,
    RESTART
  }

  record Step(Action action, int key, int size) {}

  private List<Change> backup;

  @Property(tries = 150)
  void restartReproducesEveryRecord(
      @ForAll("histories") List<Step> history, @ForAll boolean isAlone) {
    JournaledNode node = JournaledNode.small();
    node.isAlone = isAlone;
    run(
        node,
        history,
        () -> {
          List<Change> held = node.held();
          long bytes = node.store.totals().bytes();
          node.restart();
          assertThat(node.held()).containsExactlyInAnyOrderElementsOf(held);
          assertThat(node.store.totals().bytes()).isEqualTo(bytes);
        });
  }

  @Property(tries = 150)
  void journalOfRelease150GivesTheSameValuesWithinTheStoresLimit(
      @ForAll("histories") List<Step> history, @ForAll boolean isAlone) {
    JournaledNode node = JournaledNode.small();
    node.isAlone = isAlone;
    node.logsForgetting = false;
    run(
        node,
        history,
        () -> {
          List<Change> live = node.live();
          node.restart();
          assertThat(node.live()).containsExactlyInAnyOrderElementsOf(live);
          assertThat(node.store.totals().bytes()).isLessThanOrEqualTo(JournaledNode.STORE_BYTES);
        });
  }

  private void run(JournaledNode node, List<Step> history, Runnable restart) {
    backup = List.of();
    node.restart();
    for (Step step : history) {
      try {
        apply(node, step, restart);
      } catch (StoreFullException e) {
        // A refused write is part of a history too: it may have forgotten expired values.
      }
      node.flush();
    }
    restart.run();
  }

  private void apply(JournaledNode node, Step step, Runnable restart) {
    AppId app = AppId.of(1 + step.key() % 2);
    String key = "key " + step.key();
    long now = node.clock.millis();
    switch (step.action()) {
      case PUT -> node.put(app, key, step.size(), 0);
      case PUT_WITH_TTL -> node.put(app, key, step.size(), step.size());
      case DELETE -> TestStores.delete(node.store, app, key);
      case MERGE -> {
        long atMs = now - step.size() % 3 * RETENTION_MS;
        VectorClock version = VectorClock.of(Map.of(JournaledNode.PEER, atMs));
        byte[] value = step.size() % 2 == 0 ? null : new byte[step.size()];
        recordsOf(node.store)
            .merge(app, new DataRecord(key, value, version, atMs, 0), JournaledNode.PEER);
      }
      case WAIT -> node.sweepAfter(1_000L * step.size());
      case WAIT_LONG -> node.sweepAfter(RETENTION_MS);
      case BACK_UP -> backup = node.held();
      case RESTORE ->
          backup.forEach(one -> recordsOf(node.store).merge(one.app(), one.record(), node.wallet));
      case COMPACT -> node.pass(10);
      case RESTART -> restart.run();
    }
  }

  @Provide
  Arbitrary<List<Step>> histories() {
    return Combinators.combine(
            Arbitraries.of(Action.class),
            Arbitraries.integers().between(0, 7),
            Arbitraries.of(1, 30, 101, 500, 1_200, 2_001, 3_001))
        .as(Step::new)
        .list()
        .ofMinSize(40)
        .ofMaxSize(100);
  }
}
