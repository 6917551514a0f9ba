package io.novakms.store;

import io.novakms.config.HeapShares;
import java.time.InstantSource;
import java.util.function.BooleanSupplier;

/**
 * The memory of a whole store, in three parts. The <i>main</i> part holds what is within the apps'
 * quotas, and the records of {@linkplain FormerStores former master secrets}. The <i>history</i>
 * part holds the history that does not fit into an app's quota. The <i>reserve</i> is only for
 * records from other members, which may also use whatever is free in the other parts. Thread-safe.
 */
final class StoreBudget {
  private final StoreLimits limits;
  private final FormerStores former;
  private final InstantSource clock;

  private final long maxWithOverdue;

  // All guarded by the lock of this object.
  private long main;
  private long history;
  private long overdue;

  /**
   * Creates a budget of which nothing is taken.
   *
   * @param former gives way once it has been kept for long enough by {@code clock}
   */
  StoreBudget(StoreLimits limits, FormerStores former, InstantSource clock) {
    this.limits = limits;
    this.former = former;
    this.clock = clock;
    this.maxWithOverdue = Math.max(limits.maxTotalBytes(), HeapShares.ofThisProcess().maxOfStore());
  }

  /**
   * Takes room for an app's write.
   *
   * @param ownHistory how much of the history part the app has so far
   * @throws StoreFullException if there is none; nothing is taken then
   */
  synchronized void takeForApp(long moreMain, long moreHistory, long ownHistory) {
    if (moreHistory > 0 && ownHistory + moreHistory > historyShare(ownHistory)) {
      throw StoreFullException.ofHistory();
    }
    require(() -> moreMain <= 0 || main + moreMain <= limits.maxStoreBytes());
    take(moreMain, moreHistory);
  }

  /**
   * Takes room from any part, including the reserve.
   *
   * @throws StoreFullException if there is none; nothing is taken then
   */
  synchronized void take(long moreMain, long moreHistory) {
    long more = moreMain + moreHistory;
    long max = Math.min(limits.maxTotalBytes(), maxWithOverdue - overdue);
    require(() -> more <= 0 || main + history + more <= max);
    add(moreMain, moreHistory);
  }

  /**
   * Returns how much of the history part an app may have that has {@code own} bytes of it: two
   * thirds of what the other apps leave. So the app with the most history is refused first, and
   * some room always remains for the others.
   */
  synchronized long historyShare(long own) {
    return Math.max(0, limits.maxHistoryBytes() - (history - own)) / 3 * 2;
  }

  /** Counts a change that needs no room, or for which there is room. */
  synchronized void add(long moreMain, long moreHistory) {
    main += moreMain;
    history += moreHistory;
  }

  /** Counts {@linkplain Entry#isOverdue overdue} records, which only the heap limits. */
  synchronized void addOverdue(long bytes) {
    overdue += bytes;
  }

  synchronized long history() {
    return history;
  }

  private void require(BooleanSupplier fits) {
    while (!fits.getAsBoolean()) {
      long freed = former.dropOldest(clock.millis());
      if (freed == 0) {
        throw StoreFullException.ofNode();
      }
      main -= freed;
    }
  }
}
