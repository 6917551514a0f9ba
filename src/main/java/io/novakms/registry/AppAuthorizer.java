package io.novakms.registry;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.cache.Caches;
import io.novakms.diagnostics.CacheCounts;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Permits;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.registry.Permissions.Permission;
import io.novakms.registry.SharedLookups.Priority;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/**
 * Tells which app a wallet may call for. Asks {@code NovaAppRegistry}, and caches its answers for a
 * limited time.
 *
 * <ul>
 *   <li>A permission counts for one TTL from the moment at which its reading began, never longer: a
 *       revocation is effective after that at the latest.
 *   <li>From three quarters of its TTL on, the next call starts a refresh, and is answered at once.
 *   <li>A refusal counts for the TTL, 10 seconds at most, and is cached separately: a client that
 *       calls with ever new wallets evicts no permission.
 *   <li>Calls that miss at about the same time {@linkplain SharedLookups share a reading}, even if
 *       their wallets differ. A failed reading is not cached.
 *   <li>32 calls at most wait for readings, and 8 more of wallets that were refused recently; one
 *       more is refused at once. So a registry that does not answer blocks no more of the server's
 *       threads than that, even where a single busy app makes all calls. The refused call's wallet
 *       is still looked up.
 * </ul>
 *
 * <p>Everything is bounded. Safe for use by many threads.
 */
public final class AppAuthorizer {
  /**
   * Calls that wait for a reading, their own or a shared one. Each blocks one of the server's
   * threads; the remaining threads have to be enough for calls that need no reading.
   */
  static final int WAITING_AT_ONCE = 32;

  /** Further calls that wait, of wallets that were refused recently. */
  static final int WAITING_AGAIN_AT_ONCE = 8;

  /** A call may wait this part of its patience longer, for its reading to begin. */
  private static final int QUEUE_PART = 4;

  /** The time between the readings of a busy node, which a new instance may have to wait. */
  private static final Duration GATHERING = Duration.ofMillis(1_900);

  /** Members usually share a provider's account, so each gathers longer in a larger cluster. */
  private static final Duration LONG_GATHERING = Duration.ofSeconds(3);

  private static final int SMALL_CLUSTER = 3;

  /** A refresh has the last quarter of the TTL, and waits for at most half of that. */
  private static final int TTL_PART = 8;

  /** For this long after a refusal, other wallets are looked up first. */
  private static final Duration REFUSAL_MEMORY = Duration.ofMinutes(1);

  private static final Duration REFUSAL_TTL = Duration.ofSeconds(10);

  private final Duration patience;
  private final Ticker ticker;
  private final Scheduler scheduler;
  private final Permissions permissions;
  private final RecentCallers recent;
  private final Cache<Wallet, KmsException> refusals;
  private final Cache<Wallet, Boolean> formerRefusals;
  private final SharedLookups lookups;
  private final LookupFailures failures;
  private final Permits waiting;
  private final Permits waitingAgain;
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();

  /**
   * Creates an authorizer with empty caches.
   *
   * @param directory the registry
   * @param ttl how long a permission counts
   * @param retention how long an expired permission is remembered; see {@link #recent}
   * @param patience how long a call waits for the registry; a quarter more is allowed for the queue
   * @param members returns the number of the cluster's members
   * @param ticker measures these times
   * @param scheduler runs the readings, and waits for them
   */
  public AppAuthorizer(
      AppDirectory directory,
      Duration ttl,
      Duration retention,
      Duration patience,
      IntSupplier members,
      Ticker ticker,
      Scheduler scheduler) {
    this.patience = patience.plus(patience.dividedBy(QUEUE_PART));
    this.ticker = ticker;
    this.scheduler = scheduler;
    this.lookups =
        new SharedLookups(
            directory, this::keep, () -> gathering(members.getAsInt(), ttl), ticker, scheduler);
    this.failures = new LookupFailures(ticker);
    this.formerRefusals = Caches.expiring(Permissions.MAX_KEPT, REFUSAL_MEMORY, ticker);
    this.waiting = new Permits(WAITING_AT_ONCE, scheduler);
    this.waitingAgain = new Permits(WAITING_AGAIN_AT_ONCE, scheduler);
    this.permissions = new Permissions(ttl, retention, ticker);
    this.recent = new RecentCallers(directory, permissions, ticker, scheduler);
    Duration refusalTtl = ttl.compareTo(REFUSAL_TTL) < 0 ? ttl : REFUSAL_TTL;
    this.refusals = Caches.expiring(Permissions.MAX_KEPT, refusalTtl, ticker);
  }

  /**
   * The app instance with this wallet, which may call.
   *
   * @throws KmsException of kind UNAUTHORIZED where the registry does not know it, of kind
   *     FORBIDDEN where it may not call, of kind UNAVAILABLE where the registry can't be asked, or
   *     does not answer in time
   */
  public AppCaller authorize(Wallet wallet) {
    long now = ticker.nanos();
    Permission kept = permissions.use(wallet, now).orElse(null);
    if (kept != null) {
      hits.increment();
      if (kept.takeRefresh(now)) {
        lookups.request(wallet, Priority.REFRESH);
      }
      return kept.caller();
    }
    KmsException refusal = refusals.getIfPresent(wallet);
    if (refusal != null) {
      hits.increment();
      throw again(refusal);
    }
    misses.increment();
    boolean wasRefused = formerRefusals.getIfPresent(wallet) != null;
    CompletableFuture<AppCaller> lookup =
        lookups.request(wallet, wasRefused ? Priority.REFUSED : Priority.NEW);
    // Wallets that keep being refused have places of their own, so they take none from others.
    Permits places = wasRefused ? waitingAgain : waiting;
    if (!places.tryAcquire(Duration.ZERO)) {
      KmsException crowded = SharedLookups.crowded();
      throw wasRefused ? crowded : unavailable(crowded.getMessage(), crowded);
    }
    try {
      return await(lookup);
    } finally {
      places.release();
    }
  }

  /** Returns whether a call failed in the last minute because its wallet could not be read. */
  public boolean areLookupsFailing() {
    return failures.areRecent();
  }

  /** Returns the callers whose permissions are kept current. */
  public RecentCallers recent() {
    return recent;
  }

  /** Hits: a permission or a refusal was cached. Misses: neither was. */
  public CacheCounts counts() {
    return new CacheCounts(hits.sum(), misses.sum());
  }

  /**
   * Returns the longest time for which look-ups are collected. It is short enough that a waiting
   * call, and a refresh before its permission expires, still have time for the reading itself.
   */
  private Duration gathering(int members, Duration ttl) {
    Duration time = members > SMALL_CLUSTER ? LONG_GATHERING : GATHERING;
    return Collections.min(List.of(time, patience.dividedBy(2), ttl.dividedBy(TTL_PART)));
  }

  private AppCaller keep(Wallet wallet, Attempt<AppCaller> found, long readAt) {
    try {
      AppCaller caller = found.get();
      boolean isNew = permissions.put(wallet, caller, readAt);
      refusals.invalidate(wallet);
      if (isNew) {
        recent.arrived();
      }
      return caller;
    } catch (KmsException e) {
      if (isRefusal(e)) {
        permissions.remove(wallet);
      }
      if (isAboutWallet(e)) {
        refusals.put(wallet, e);
        formerRefusals.put(wallet, true);
      }
      throw e;
    }
  }

  private AppCaller await(CompletableFuture<AppCaller> reading) {
    try {
      return scheduler.await(reading, patience);
    } catch (ExecutionException e) {
      if (!(e.getCause() instanceof KmsException failure)) {
        throw new IllegalStateException("a wallet can't be looked up", e.getCause());
      }
      throw isAboutWallet(failure)
          ? again(failure)
          : unavailable("the registry can't be asked", failure);
    } catch (TimeoutException e) {
      throw unavailable("the registry does not answer in time", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw unavailable("this node is shutting down", e);
    }
  }

  /** Whether the registry refused, rather than failed. */
  static boolean isRefusal(KmsException failure) {
    return failure.kind() == Kind.FORBIDDEN || failure.kind() == Kind.UNAUTHORIZED;
  }

  /** Returns whether another reading would fail in the same way, and only for this wallet. */
  private static boolean isAboutWallet(KmsException failure) {
    return isRefusal(failure) || failure instanceof MissingBlockException;
  }

  /** An exception belongs to one thread, and a refusal may be for many. */
  private static KmsException again(KmsException refusal) {
    return new KmsException(refusal.kind(), refusal.getMessage());
  }

  private KmsException unavailable(String why, Exception cause) {
    failures.record(cause instanceof KmsException ? cause.getMessage() : why);
    return new KmsException(
        Kind.UNAVAILABLE, "this wallet's permission is not known right now: " + why, cause);
  }
}
