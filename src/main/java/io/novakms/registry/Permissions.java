package io.novakms.registry;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.cache.Caches;
import io.novakms.model.AppId;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The permissions that the registry gave to app instances, with the time of each reading. All times
 * are nanoseconds of the ticker. Bounded and thread-safe.
 */
final class Permissions {
  static final int MAX_KEPT = 10_000;

  private final Duration ttl;
  private final Ticker ticker;
  private final Cache<Wallet, Permission> kept;
  private volatile OptionalLong withdrawnAt = OptionalLong.empty();

  /** One reading of an instance's permission. */
  static final class Permission {
    private final AppCaller caller;
    private final long expiresAt;
    private final long pause;
    private final AtomicLong refreshFrom;
    private volatile long usedAt;

    private Permission(AppCaller caller, long readAt, Duration ttl, long usedAt) {
      this.caller = caller;
      this.expiresAt = readAt + ttl.toNanos();
      this.pause = ttl.toNanos() / 16;
      this.refreshFrom = new AtomicLong(readAt + ttl.toNanos() / 4 * 3);
      this.usedAt = usedAt;
    }

    AppCaller caller() {
      return caller;
    }

    private Use asUse(Wallet wallet, long now) {
      return new Use(wallet, caller.appId(), now - usedAt, expiresAt);
    }

    /** Returns whether the caller must refresh it. Another may after a pause, should that fail. */
    boolean takeRefresh(long now) {
      long from = refreshFrom.get();
      return now - from >= 0 && refreshFrom.compareAndSet(from, now + pause);
    }
  }

  /** The time of an instance's last call, copied so that it stays the same during a sort. */
  record Use(Wallet wallet, AppId app, long idleNanos, long expiresAt) {}

  /**
   * Creates an empty cache.
   *
   * @param ttl how long a permission is valid
   * @param retention how long it is remembered after that
   */
  Permissions(Duration ttl, Duration retention, Ticker ticker) {
    this.ttl = ttl;
    this.ticker = ticker;
    this.kept = Caches.expiring(MAX_KEPT, ttl.plus(retention), ticker);
  }

  /** Returns the permission of {@code wallet} unless it had expired at {@code nanos}. */
  Optional<Permission> use(Wallet wallet, long nanos) {
    Permission permission = kept.getIfPresent(wallet);
    if (permission == null || permission.expiresAt - nanos <= 0) {
      return Optional.empty();
    }
    permission.usedAt = ticker.nanos();
    return Optional.of(permission);
  }

  /**
   * Keeps what a reading for a call returned, which began at {@code readAt}.
   *
   * @return whether the instance had no permission here
   */
  boolean put(Wallet wallet, AppCaller caller, long readAt) {
    Permission former = kept.asMap().put(wallet, new Permission(caller, readAt, ttl, readAt));
    if (former != null && !former.caller.equals(caller)) {
      noteWithdrawal();
    }
    return former == null;
  }

  /** As {@link #put}, for an instance that called another member at {@code usedAt}. */
  void add(Wallet wallet, AppCaller caller, long readAt, long usedAt) {
    kept.asMap().putIfAbsent(wallet, new Permission(caller, readAt, ttl, usedAt));
  }

  /** As {@link #put}, without a call. It never undoes a later reading or a refusal. */
  void renew(Wallet wallet, AppCaller caller, long readAt) {
    kept.asMap()
        .computeIfPresent(
            wallet,
            (same, former) -> {
              if (!former.caller.equals(caller)) {
                noteWithdrawal();
              }
              Permission fresh = new Permission(caller, readAt, ttl, former.usedAt);
              return fresh.expiresAt - former.expiresAt > 0 ? fresh : former;
            });
  }

  void remove(Wallet wallet) {
    if (kept.asMap().remove(wallet) != null) {
      noteWithdrawal();
    }
  }

  private void noteWithdrawal() {
    withdrawnAt = OptionalLong.of(ticker.nanos());
  }

  /** Returns when a permission was last removed or changed; empty if none has been. */
  OptionalLong withdrawnAt() {
    return withdrawnAt;
  }

  /** Records a call at another member, and returns whether the instance has a permission here. */
  boolean noteUse(Wallet wallet, long usedAt) {
    Permission permission = kept.getIfPresent(wallet);
    if (permission != null && usedAt - permission.usedAt > 0) {
      permission.usedAt = usedAt;
    }
    return permission != null;
  }

  /**
   * Returns the instances, beginning with the one that called most recently.
   *
   * @param maxIdle instances that have not called for this long are left out
   */
  List<Use> recent(Duration maxIdle) {
    long now = ticker.nanos();
    return kept.asMap().entrySet().stream()
        .map(entry -> entry.getValue().asUse(entry.getKey(), now))
        .filter(use -> use.idleNanos() < maxIdle.toNanos())
        .sorted(Comparator.comparingLong(Use::idleNanos).thenComparing(Use::wallet))
        .toList();
  }

  /** Returns a digest of the permissions that had not expired at {@code nanos}. */
  String digestAt(long nanos) {
    return UnorderedDigest.of(
        kept.asMap().values().stream()
            .filter(permission -> permission.expiresAt - nanos > 0)
            .map(Permission::caller)
            .map(one -> List.of(one.wallet(), one.appId(), one.key().hex(), one.version())));
  }
}
