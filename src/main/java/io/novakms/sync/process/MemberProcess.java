package io.novakms.sync.process;

import io.novakms.model.Ticker;
import io.novakms.peer.ProcessProbe.Sighting;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The one process that this node lets count for another member: the one that answers at the
 * member's URL, or, if none does, the latest that is cleared. Thread-safe.
 */
final class MemberProcess {
  /** For how long a probe stands for a process that does not count. */
  private static final Duration RETRY = Duration.ofSeconds(5);

  /** After this time without a response from the URL, it is probed in the background. */
  private static final Duration REFRESH = Duration.ofSeconds(90);

  private final Ticker ticker;

  // Guarded by the lock of this object.
  private String counted = "";
  private long changedAt;
  private boolean isAtUrl;
  private long checkedAt;
  private Probing last;

  /** A probe that was started because of the process {@code sender}. */
  record Probing(String sender, long startedAt, CompletableFuture<Sighting> result) {}

  MemberProcess(Ticker ticker) {
    this.ticker = ticker;
    this.changedAt = ticker.nanos();
    this.checkedAt = changedAt;
  }

  /**
   * Starts a probe if one is due.
   *
   * @return the probe that decides about {@code sender}; empty if that process counts already
   */
  synchronized Optional<Probing> probe(String sender, Supplier<CompletableFuture<Sighting>> ask) {
    long now = ticker.nanos();
    boolean counts = sender.equals(counted);
    boolean isDue =
        counts
            ? now - checkedAt > REFRESH.toNanos()
            : last == null
                || !last.sender().equals(sender)
                || now - last.startedAt() > RETRY.toNanos();
    if (isDue) {
      checkedAt = now;
      last = new Probing(sender, now, ask.get().thenApply(seen -> sighted(seen, now)));
    }
    return counts ? Optional.empty() : Optional.of(last);
  }

  private synchronized Sighting sighted(Sighting seen, long askedAt) {
    if (seen.process().isPresent()) {
      answered(seen.process().get(), askedAt);
    } else if (askedAt - checkedAt >= 0) {
      isAtUrl = false;
    }
    return seen;
  }

  /**
   * Records that {@code process} answered a request to the URL that was sent at {@code askedAt}.
   *
   * @return whether it counts. It does not if another process has taken its place since then
   */
  synchronized boolean answered(String process, long askedAt) {
    if (!process.equals(counted)) {
      if (askedAt - changedAt < 0) {
        return false;
      }
      count(process);
    }
    isAtUrl = true;
    checkedAt = ticker.nanos();
    return true;
  }

  /** Judges a sender, given the process that its probe has found at the URL, if any. */
  synchronized Verdict judge(ProcessStatement sender, Optional<String> atUrl) {
    if (sender.id().equals(counted)) {
      return isAtUrl ? Verdict.REACHED : Verdict.UNREACHED;
    }
    if (atUrl.filter(found -> !found.equals(sender.id())).isPresent()) {
      return Verdict.DUPLICATE;
    }
    if (!sender.isCleared()) {
      return Verdict.UNCONFIRMED;
    }
    count(sender.id());
    isAtUrl = false;
    return Verdict.UNREACHED;
  }

  private void count(String process) {
    counted = process;
    changedAt = ticker.nanos();
  }
}
