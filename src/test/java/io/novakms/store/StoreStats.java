package io.novakms.store;

import static io.novakms.store.TestStores.recordsOf;

import io.novakms.model.AppId;
import java.util.stream.Stream;

/**
 * What a store holds at a moment, counted anew but for the bytes, which are those that it reckons
 * with.
 *
 * @param namespaces apps that have any record
 * @param keys values that can be read
 * @param tombstones deletions that are remembered
 * @param bytes bytes that all records take in memory, as they count against the quotas
 */
public record StoreStats(long namespaces, long keys, long tombstones, long bytes) {
  /** Nothing at all. */
  public static final StoreStats EMPTY = new StoreStats(0, 0, 0, 0);

  /** What {@code store} holds of all apps. */
  public static StoreStats of(DataStore store) {
    return store.stored.namespaces.keySet().stream()
        .map(app -> of(store, app))
        .reduce(EMPTY, StoreStats::plus);
  }

  /** What {@code store} holds of {@code app}. */
  public static StoreStats of(DataStore store, AppId app) {
    Namespace namespace = store.stored.namespaces.get(app);
    return namespace == null ? EMPTY : of(store, app, namespace);
  }

  /** Returns the memory of the live values of {@code app}, as the store last counted it. */
  public static long liveBytes(DataStore store, AppId app) {
    Namespace namespace = store.stored.namespaces.get(app);
    return namespace == null ? 0 : namespace.usage.held.live();
  }

  private static StoreStats of(DataStore store, AppId app, Namespace namespace) {
    Stream<DataRecord> held = namespace.entries.values().stream().map(entry -> entry.record);
    return new StoreStats(
        namespace.entries.isEmpty() ? 0 : 1,
        recordsOf(store).keys(app).size(),
        held.filter(DataRecord::isTombstone).count(),
        namespace.usage.held.memory());
  }

  private StoreStats plus(StoreStats other) {
    return new StoreStats(
        namespaces + other.namespaces,
        keys + other.keys,
        tombstones + other.tombstones,
        bytes + other.bytes);
  }
}
