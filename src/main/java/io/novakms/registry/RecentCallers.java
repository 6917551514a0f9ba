package io.novakms.registry;

import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.registry.Permissions.Permission;
import io.novakms.registry.rpc.ChainException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/**
 * Keeps the permissions of the app instances that recently called any member current, so that their
 * calls need no look-up, and this node can serve them in an outage of the chain. Another member
 * only names a wallet; its permission always comes from this node's own reading. Times are
 * nanoseconds of the ticker. Thread-safe.
 */
public final class RecentCallers {
  /** The maximum number of permissions that are renewed without a call. */
  static final int MAX = Permissions.MAX_KEPT;

  /** The wallets in one part of a renewal, which takes about a dozen calls. */
  private static final int RENEWED_AT_ONCE = 200;

  /** The wallets in one part of a first reading, which needs each record twice. */
  private static final int NAMED_AT_ONCE = 120;

  /** The longest pause between two parts, which leaves the provider's rate to look-ups. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(3);

  /** A pause is at most this many times as long as its part, for a provider that is very near. */
  private static final int PAUSE_FACTOR = 100;

  /** For how long after an instance's last call its permission is renewed. */
  private static final Duration MAX_IDLE = Duration.ofDays(1);

  private final AppDirectory directory;
  private final Permissions permissions;
  private final Ticker ticker;
  private final Scheduler scheduler;

  /** The wallets that members named and that are not read yet, with the time of the last call. */
  private final Map<Wallet, Long> named = new ConcurrentHashMap<>();

  private volatile Renewal renewal;
  private volatile OptionalLong answeredAt = OptionalLong.empty();
  private volatile Runnable onArrival = () -> {};

  /** The last complete renewal, whose permissions count without a reading until {@code until}. */
  private record Renewal(long at, long until) {}

  RecentCallers(
      AppDirectory directory, Permissions permissions, Ticker ticker, Scheduler scheduler) {
    this.scheduler = scheduler;
    this.directory = directory;
    this.permissions = permissions;
    this.ticker = ticker;
    long now = ticker.nanos();
    this.renewal = new Renewal(now, now);
  }

  /** Sets what runs when an instance without a permission here has called. It must not block. */
  public void onArrival(Runnable listener) {
    onArrival = listener;
  }

  void arrived() {
    onArrival.run();
  }

  /** Returns the instance whose permission was valid at {@code nanos} and not refused since. */
  public Optional<AppCaller> validAt(Wallet wallet, long nanos) {
    return permissions.use(wallet, nanos).map(Permission::caller);
  }

  /**
   * Returns the instance whose permission was valid at the last complete renewal, if the members
   * have {@linkplain #honorUntil confirmed} that they know nothing newer.
   */
  public Optional<AppCaller> honored(Wallet wallet) {
    Renewal last = renewal;
    return last.until() - ticker.nanos() > 0 ? validAt(wallet, last.at()) : Optional.empty();
  }

  /** Lets {@link #honored} answer until {@code nanos}, or until the next complete renewal. */
  public synchronized void honorUntil(long nanos) {
    renewal = new Renewal(renewal.at(), nanos);
  }

  /** Lets {@link #honored} answer until {@code nanos} at most. */
  public synchronized void honorAtMostUntil(long nanos) {
    if (renewal.until() - nanos > 0) {
      honorUntil(nanos);
    }
  }

  /** Returns when the last renewal began that left no permission unanswered. */
  public long renewedAt() {
    return renewal.at();
  }

  /** Returns when the last renewal began that the chain answered, even in part; empty if none. */
  public OptionalLong answeredAt() {
    return answeredAt;
  }

  /** Returns a digest that is equal at nodes whose last renewals left the same permissions. */
  public String digest() {
    return permissions.digestAt(renewedAt());
  }

  /** Returns when a reading last revoked or changed a permission; empty if none has. */
  public OptionalLong withdrawnAt() {
    return permissions.withdrawnAt();
  }

  /** Returns the time since each recent caller's last call at any member, the shortest first. */
  public Map<Wallet, Duration> idleTimes() {
    Map<Wallet, Duration> idle = new LinkedHashMap<>();
    permissions
        .recent(MAX_IDLE)
        .forEach(use -> idle.put(use.wallet(), Duration.ofNanos(use.idleNanos())));
    return idle;
  }

  /** Takes over another member's {@link #idleTimes}; {@link #readNamed} reads the unknown ones. */
  public void learn(Map<Wallet, Duration> idleTimes) {
    long now = ticker.nanos();
    idleTimes.forEach(
        (wallet, idle) -> {
          if (idle.compareTo(MAX_IDLE) < 0) {
            long usedAt = now - idle.toNanos();
            if (!permissions.noteUse(wallet, usedAt) && named.size() < MAX) {
              named.put(wallet, usedAt);
            }
          }
        });
  }

  /** Returns whether a member has named a wallet that is not read yet. */
  public boolean hasNamed() {
    return !named.isEmpty();
  }

  /**
   * Reads the permissions of the wallets that members have named. Blocks until all are read.
   *
   * @param phase as for {@link #renewExpiringWithin}
   * @throws io.novakms.registry.rpc.ChainException if the chain can't be asked
   */
  public void readNamed(double phase) {
    long start = ticker.nanos();
    named.values().removeIf(usedAt -> start - usedAt >= MAX_IDLE.toNanos());
    List<Wallet> wallets =
        named.entrySet().stream()
            .sorted(
                Map.Entry.<Wallet, Long>comparingByValue()
                    .reversed()
                    .thenComparing(Map.Entry::getKey))
            .map(Map.Entry::getKey)
            .toList();
    inParts(wallets, NAMED_AT_ONCE, MAX_PAUSE, phase, this::readNamed);
  }

  /** Returns whether the registry has answered for all {@code wallets}. */
  private boolean readNamed(List<Wallet> wallets) {
    long start = ticker.nanos();
    List<Attempt<AppCaller>> found = directory.findAll(wallets);
    for (int i = 0; i < wallets.size(); i++) {
      Wallet wallet = wallets.get(i);
      try {
        permissions.add(wallet, found.get(i).get(), start, named.get(wallet));
        named.remove(wallet);
      } catch (KmsException e) {
        if (AppAuthorizer.isRefusal(e)) {
          named.remove(wallet);
        }
      }
    }
    return wallets.stream().noneMatch(named::containsKey);
  }

  /**
   * Reads the permissions of all recent callers again if one expires within {@code time}. They are
   * renewed together, so that they share the requests. Blocks until all are read, and pauses for at
   * most half of {@code time}.
   *
   * @param phase from 0 to 1: the part of a pause by which a long renewal is delayed, so that
   *     members that tick together take turns at a provider
   * @throws io.novakms.registry.rpc.ChainException if the chain can't be asked
   */
  public void renewExpiringWithin(Duration time, double phase) {
    long start = ticker.nanos();
    List<Permissions.Use> recent = permissions.recent(MAX_IDLE);
    boolean isDue = recent.stream().anyMatch(use -> use.expiresAt() - start < time.toNanos());
    // The instances of an app share the reads of the app and its version.
    List<Wallet> due =
        recent.stream()
            .filter(use -> isDue)
            .sorted(Comparator.comparing(use -> use.app().value()))
            .map(Permissions.Use::wallet)
            .toList();
    Duration share = time.dividedBy(2L * (1 + due.size() / RENEWED_AT_ONCE));
    Duration maxPause = Collections.min(List.of(share, MAX_PAUSE));
    boolean isComplete = inParts(due, RENEWED_AT_ONCE, maxPause, phase, this::renew);
    if (due.isEmpty()) {
      answeredAt = OptionalLong.of(start);
    }
    if (isComplete) {
      synchronized (this) {
        renewal = new Renewal(start, start);
      }
    }
  }

  /** Returns whether the registry has answered for all {@code wallets}. */
  private boolean renew(List<Wallet> wallets) {
    long start = ticker.nanos();
    AppDirectory.Renewed found = directory.renew(wallets, start);
    answeredAt = OptionalLong.of(start);
    boolean isComplete = true;
    for (int i = 0; i < wallets.size(); i++) {
      try {
        permissions.renew(wallets.get(i), found.callers().get(i).get(), found.readAt());
      } catch (KmsException e) {
        if (AppAuthorizer.isRefusal(e)) {
          permissions.remove(wallets.get(i));
        } else {
          isComplete = false;
        }
      }
    }
    return isComplete;
  }

  /** Reads {@code wallets} in parts of {@code size}, and returns whether each was complete. */
  private boolean inParts(
      List<Wallet> wallets,
      int size,
      Duration maxPause,
      double phase,
      Predicate<List<Wallet>> read) {
    if (wallets.size() > size) {
      pause(Duration.ofNanos((long) (phase * maxPause.toNanos())));
    }
    boolean isComplete = true;
    for (int from = 0; from < wallets.size(); from += size) {
      long start = ticker.nanos();
      int to = Math.min(from + size, wallets.size());
      isComplete &= read.test(wallets.subList(from, to));
      if (to < wallets.size()) {
        pause(
            Duration.ofNanos(
                Math.min(PAUSE_FACTOR * (ticker.nanos() - start), maxPause.toNanos())));
      }
    }
    return isComplete;
  }

  private void pause(Duration time) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    scheduler.after(time, () -> over.complete(null));
    try {
      scheduler.await(over, time.plus(MAX_PAUSE));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ChainException("this node is shutting down", e);
    } catch (ExecutionException | TimeoutException e) {
      throw new ChainException("this node is too busy to ask the chain", e);
    }
  }
}
