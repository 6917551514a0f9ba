package io.novakms.config;

/**
 * Who gets how much of the heap where the settings do not say. The server and the node in it come
 * first; of what is left the store gets half and requests a quarter. The last quarter is for
 * history, the reserve for replication, all that has no limit in bytes, and for the collector,
 * which needs room to work.
 *
 * @param heap how large the heap may become, in bytes
 */
public record HeapShares(long heap) {
  /**
   * What server and node hold with no data in them: Payara Micro some 86 MiB after a few hundred
   * requests.
   */
  private static final long SERVER = 96L << 20;

  private static final long LEAST_FOR_REQUESTS = 16L << 20;

  /** Covers the writes that are under way at other members when a small store becomes full. */
  private static final long SMALL_RESERVE = 16L << 20;

  /** Those of the heap of this process. */
  public static HeapShares ofThisProcess() {
    return new HeapShares(Runtime.getRuntime().maxMemory());
  }

  /** Returns a heap whose default share for the store is at least {@code bytes}. */
  public static HeapShares forStore(long bytes) {
    return new HeapShares(SERVER + 2 * bytes);
  }

  /** Returns the size of a store that leaves the node and the collector only a minimum. */
  public long maxOfStore() {
    return left() / 8 * 7;
  }

  /** The default of {@code KMS_MAX_STORE_BYTES}. */
  long ofStore() {
    return left() / 2;
  }

  /** Returns the default of {@code KMS_MAX_HISTORY_BYTES} beside a store of {@code store} bytes. */
  long ofHistory(long store) {
    return Math.min(store / 4, spare(store) / 2);
  }

  /** Returns the memory beyond these two limits that only records from other nodes may take. */
  public long ofReserve(long store, long history) {
    long wanted = Math.max(store / 8, 2 * Math.min(store, SMALL_RESERVE / 2));
    return Math.min(wanted, spare(store + history));
  }

  private long spare(long taken) {
    return Math.max(0, maxOfStore() - taken);
  }

  /** The default of {@code KMS_REQUEST_MEMORY_BYTES}. */
  long ofRequests() {
    return Math.max(LEAST_FOR_REQUESTS, left() / 4);
  }

  /** No node runs well in a heap so small that this is half of it. */
  private long left() {
    return Math.max(heap - SERVER, heap / 2);
  }
}
