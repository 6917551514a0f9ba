package io.novakms.journal;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Scheduler;
import io.novakms.store.DataRecord;
import io.novakms.store.Forgotten;
import io.novakms.store.RecordLog;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The log of a node's store: its journal, while that is open. While it is not, no record is stored,
 * so that none is held that a later start would not find. Where the node keeps no journal, records
 * are stored without one. Safe for use by many threads.
 */
public final class DurableLog implements RecordLog, IncarnationLog {
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(10);
  private static final Set<JournalException.Problem> HARMLESS =
      Set.of(
          JournalException.Problem.BUSY,
          JournalException.Problem.CLOSED,
          JournalException.Problem.TOO_LARGE);

  private final boolean isKept;
  private final Scheduler scheduler;
  private final Supplier<Optional<String>> stall;
  private final AtomicLong refusals = new AtomicLong();
  private volatile Journal open;
  private volatile Runnable opened = () -> {};

  private DurableLog(boolean isKept, Scheduler scheduler, Supplier<Optional<String>> stall) {
    this.stall = stall;
    this.isKept = isKept;
    this.scheduler = scheduler;
  }

  /** The log of a node that keeps no journal: memory is all there is. */
  public static DurableLog none(Scheduler scheduler) {
    return new DurableLog(false, scheduler, Optional::empty);
  }

  /**
   * The log of a node whose journal is not open yet.
   *
   * @param stall describes the operation on the disk that hangs, if there is one
   */
  public static DurableLog closed(Scheduler scheduler, Supplier<Optional<String>> stall) {
    return new DurableLog(true, scheduler, stall);
  }

  /**
   * Refuses a write that could not reach the disk anyway, before it has any effect.
   *
   * @throws JournalException {@link JournalException.Problem#STALLED} while the disk hangs
   */
  public void requireResponsiveDisk() {
    Optional<String> cause = stall.get();
    if (cause.isPresent()) {
      refusals.incrementAndGet();
      throw new JournalException(JournalException.Problem.STALLED, null, cause.get());
    }
  }

  /** From now on, records go to {@code journal}, which holds all that the store does. */
  void open(Journal journal) {
    open = journal;
    opened.run();
  }

  /** Runs {@code listener}, which must take no lock, whenever a journal has been opened. */
  public void whenOpened(Runnable listener) {
    opened = listener;
  }

  /**
   * Returns the claim entries of the open journal.
   *
   * @throws KmsException UNAVAILABLE if a journal is kept, and none is open
   */
  public ClaimLog claims() {
    return isKept ? journal().claims() : ClaimLog.NONE;
  }

  /** Returns how often the disk has refused a record, or has not confirmed one in time. */
  public long refusals() {
    return refusals.get();
  }

  /** Whether records go to {@code journal} now. */
  boolean isOf(Journal journal) {
    return open == journal;
  }

  @Override
  public void shut() {
    open = null;
  }

  @Override
  public void append(AppId app, DataRecord record) {
    if (isKept) {
      requireResponsiveDisk();
      try {
        journal().append(app, record);
      } catch (JournalException e) {
        count(e);
        throw e;
      }
    }
  }

  @Override
  public CompletableFuture<Void> append(IncarnationMark mark) {
    return isKept ? journal().append(mark) : CompletableFuture.completedFuture(null);
  }

  @Override
  public void forget(Forgotten record) {
    Journal journal = open;
    try {
      if (journal != null) {
        journal.forget(record);
      }
    } catch (JournalException e) {
      // The journal reports its problem itself, and a replay copes with the missing entry.
    }
  }

  @Override
  public boolean drain() {
    try {
      awaitDurable();
      return true;
    } catch (KmsException e) {
      return false;
    }
  }

  /** Runs {@code stores}, which must not wait, so that the records they store share one sync. */
  public void gather(Runnable stores) {
    Journal journal = open;
    if (journal == null) {
      stores.run();
    } else {
      journal.gather(stores);
    }
  }

  /**
   * Completes once everything that the store holds by now is on the disk, at once where no journal
   * is kept. It fails with a {@link KmsException} where that can't be said: what was stored last
   * may be there after a restart or not. Its stages run on the thread that writes to the disk, so
   * they have to be asynchronous.
   */
  public CompletableFuture<Void> durable() {
    try {
      return isKept ? journal().durable() : CompletableFuture.completedFuture(null);
    } catch (KmsException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /**
   * Waits until everything that the store holds by now is on the disk; not at all where no journal
   * is kept. What a caller was told is stored, or a peer is, has to be.
   *
   * @throws KmsException UNAVAILABLE where that can't be said, after ten seconds at most
   */
  public void awaitDurable() {
    if (isKept) {
      await(durable());
    }
  }

  @Override
  public void await(CompletableFuture<Void> durable) {
    try {
      boolean isFutile = !durable.isDone() && stall.get().isPresent();
      scheduler.await(durable, isFutile ? Duration.ZERO : LONGEST_WAIT);
    } catch (TimeoutException e) {
      refusals.incrementAndGet();
      throw new KmsException(
          Kind.UNAVAILABLE,
          "this node's disk did not store it in time; it may yet be stored: try again",
          e);
    } catch (ExecutionException e) {
      count(e.getCause());
      throw e.getCause() instanceof KmsException known
          ? new KmsException(known.kind(), known.getMessage(), known)
          : new IllegalStateException("the journal failed", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KmsException(Kind.UNAVAILABLE, "this node is stopping", e);
    }
  }

  /** A busy journal takes the record a moment later, and a closed one is followed by another. */
  private void count(Throwable refusal) {
    if (refusal instanceof JournalException known && !HARMLESS.contains(known.problem())) {
      refusals.incrementAndGet();
    }
  }

  private Journal journal() {
    Journal journal = open;
    if (journal == null) {
      throw new KmsException(
          Kind.UNAVAILABLE, "this node's journal is not open yet: try again, or ask another node");
    }
    return journal;
  }
}
