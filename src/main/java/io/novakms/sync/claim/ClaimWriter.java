package io.novakms.sync.claim;

import io.novakms.journal.ClaimEntry;
import io.novakms.journal.ClaimLog;
import io.novakms.journal.DurableLog;
import io.novakms.model.KmsException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes the changes of a member's claims to the journal that is open, and tells when they are on
 * the disk. Thread-safe; waits for nothing.
 */
final class ClaimWriter {
  /** The result for a change that needs no disk. */
  static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

  private final Supplier<ClaimLog> log;
  private final Consumer<Runnable> gather;
  private final Runnable requireResponsiveDisk;

  // Changed under the lock of this object.
  private volatile CompletableFuture<Void> last = DONE;
  private ClaimLog lastLog;

  /** A result that nobody may rely on before {@code durable} has completed. */
  record Written<T>(T result, CompletableFuture<Void> durable) {}

  /** Creates a writer from the three methods of a {@link DurableLog} that it needs. */
  ClaimWriter(Supplier<ClaimLog> log, Consumer<Runnable> gather, Runnable requireResponsiveDisk) {
    this.requireResponsiveDisk = requireResponsiveDisk;
    this.log = log;
    this.gather = gather;
  }

  /** Returns the log of the open journal, or throws a {@link KmsException}. */
  ClaimLog log() {
    return log.get();
  }

  /**
   * Takes a change before it is made, under the lock that orders it.
   *
   * @return completes once it is on the disk
   * @throws KmsException if the journal does not take it; the change must not be made then
   */
  synchronized CompletableFuture<Void> write(Supplier<ClaimEntry> change) {
    ClaimLog open = log();
    if (open.isFollowing()) {
      requireResponsiveDisk.run();
    }
    Optional<CompletableFuture<Void>> durable = open.append(change);
    if (durable.isPresent()) {
      last = durable.get();
      lastLog = open;
    }
    return durable.orElse(DONE);
  }

  /** Returns a future that completes once the open journal's entries are on the disk. */
  synchronized CompletableFuture<Void> durable() {
    return lastLog == null || lastLog == log() ? last : DONE;
  }

  /** Runs {@code work}, which must not wait. If it changes nothing, it needs no disk. */
  <T> Written<T> run(Supplier<T> work) {
    CompletableFuture<Void> before = last;
    AtomicReference<T> result = new AtomicReference<>();
    gather.accept(() -> result.set(work.get()));
    CompletableFuture<Void> after = last;
    return new Written<>(result.get(), after == before ? DONE : after);
  }
}
