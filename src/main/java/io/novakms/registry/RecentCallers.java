package io.novakms.registry;

import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.registry.Permissions.Permission;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the permissions of the app instances that recently called any member current, so that this
 * node can serve them in an outage of the chain. Another member only names a wallet; its permission
 * always comes from this node's own reading. Times are nanoseconds of the ticker. Thread-safe.
 */
public final class RecentCallers {
  /** The maximum number of permissions that are renewed without a call. */
  public static final int MAX = 500;

  /** For how long after an instance's last call its permission is renewed. */
  private static final Duration MAX_IDLE = Duration.ofDays(1);

  private final AppDirectory directory;
  private final Permissions permissions;
  private final Ticker ticker;

  /** The wallets that members named and that are not read yet, with the time of the last call. */
  private final Map<Wallet, Long> named = new ConcurrentHashMap<>();

  private volatile Renewal renewal;
  private volatile OptionalLong answeredAt = OptionalLong.empty();
  private volatile Runnable onArrival = () -> {};

  /** The last complete renewal, whose permissions count without a reading until {@code until}. */
  private record Renewal(long at, long until) {}

  RecentCallers(AppDirectory directory, Permissions permissions, Ticker ticker) {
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

  /** Returns the recent callers, each with the time since its last call at any member. */
  public Map<Wallet, Duration> idleTimes() {
    Map<Wallet, Duration> idle = new LinkedHashMap<>();
    permissions
        .recent(MAX_IDLE, MAX)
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
   * Reads the permissions of the wallets that members have named. Blocks for one reading.
   *
   * @throws io.novakms.registry.rpc.ChainException if the chain can't be asked
   */
  public void readNamed() {
    long start = ticker.nanos();
    named.values().removeIf(usedAt -> start - usedAt >= MAX_IDLE.toNanos());
    List<Wallet> wallets = named.keySet().stream().sorted().toList();
    List<Attempt<AppCaller>> found = findAll(wallets);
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
  }

  /**
   * Reads the permissions of all recent callers again if one expires within {@code time}. They are
   * renewed together, so that they share the requests. Blocks for one reading.
   *
   * @throws io.novakms.registry.rpc.ChainException if the chain can't be asked
   */
  public void renewExpiringWithin(Duration time) {
    long start = ticker.nanos();
    List<Permissions.Use> recent = permissions.recent(MAX_IDLE, MAX);
    boolean isDue = recent.stream().anyMatch(use -> use.expiresAt() - start < time.toNanos());
    List<Wallet> due = isDue ? recent.stream().map(Permissions.Use::wallet).toList() : List.of();
    AppDirectory.Renewed found =
        due.isEmpty() ? new AppDirectory.Renewed(List.of(), start) : directory.renew(due, start);
    answeredAt = OptionalLong.of(start);
    boolean isComplete = true;
    for (int i = 0; i < due.size(); i++) {
      isComplete &= renew(due.get(i), found.callers().get(i), found.readAt());
    }
    if (isComplete) {
      synchronized (this) {
        renewal = new Renewal(start, start);
      }
    }
  }

  /** Returns whether the registry has answered, with a permission or a refusal. */
  private boolean renew(Wallet wallet, Attempt<AppCaller> found, long readAt) {
    try {
      permissions.renew(wallet, found.get(), readAt);
      return true;
    } catch (KmsException e) {
      if (AppAuthorizer.isRefusal(e)) {
        permissions.remove(wallet);
      }
      return AppAuthorizer.isRefusal(e);
    }
  }

  private List<Attempt<AppCaller>> findAll(List<Wallet> wallets) {
    return wallets.isEmpty() ? List.of() : directory.findAll(wallets);
  }
}
