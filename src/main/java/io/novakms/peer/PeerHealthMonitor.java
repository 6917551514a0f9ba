package io.novakms.peer;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;

/**
 * The last {@link Probe} of each peer. Probes run in the background, a bounded number at once, and
 * at most one of each peer; no caller ever waits for one.
 */
public final class PeerHealthMonitor {
  private static final System.Logger LOG = LogContext.logger("io.novakms.peer");

  private final PeerTransport transport;
  private final Executor executor;
  private final Ticker ticker;
  private final Clock clock;
  private volatile Duration ttl;
  private final int parallel;

  /** How long a check of all peers counts, where the membership is the same. */
  private static final Duration LOOK = Duration.ofSeconds(1);

  /** A peer that took so long to give no answer is not waited for the next time. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** A busy peer or a full queue only adds time, so the shortest of several round trips counts. */
  private static final int ROUND_TRIPS = 4;

  // All are changed under the lock of this object, which is never held across a probe.
  private final Map<Wallet, Entry> entries = new ConcurrentHashMap<>();
  private final Deque<Peer> waiting = new ArrayDeque<>();
  private final Set<Wallet> underWay = new HashSet<>();
  private final Map<Wallet, CompletableFuture<Void>> awaited = new HashMap<>();
  private PeerSet wanted = PeerSet.NONE;
  private long lookedAt;

  /**
   * A result, the peer that it is about, when it came, the latest round trips, and the result
   * without its status. Callers recognize a new probe by its identity.
   */
  private record Entry(
      Peer peer, Probe result, long nanos, List<Duration> roundTrips, Probe withheld) {}

  /**
   * A monitor without results.
   *
   * @param transport asks one peer for its status
   * @param executor starts the probes and takes their results
   * @param ticker measures the age of a result
   * @param clock stamps it
   * @param ttl the age at which a result is refreshed: {@code PEER_CACHE_TTL_SECONDS}
   * @param parallel how many probes run at once
   */
  public PeerHealthMonitor(
      PeerTransport transport,
      Executor executor,
      Ticker ticker,
      Clock clock,
      Duration ttl,
      int parallel) {
    this.transport = transport;
    this.executor = executor;
    this.ticker = ticker;
    this.clock = clock;
    this.ttl = ttl;
    this.parallel = parallel;
  }

  /** Changes the age at which a result is refreshed, also for the results that it has. */
  public void setTtl(Duration changed) {
    ttl = changed;
  }

  /**
   * Drops the results of wallets that are not in {@code peers} and are not members whose record is
   * unknown, and probes every peer whose result is missing, older than the time to live, or of
   * another URL or {@link Registration}. Returns at once; may be called at any rate: the same peers
   * are checked at most once per second.
   */
  public synchronized void refresh(PeerSet peers) {
    long now = ticker.nanos();
    if (peers == wanted && now - lookedAt < LOOK.toNanos()) {
      return;
    }
    lookedAt = now;
    wanted = peers;
    entries.values().removeIf(entry -> !isWanted(entry.peer()));
    waiting.clear();
    awaited
        .entrySet()
        .removeIf(gone -> peers.peer(gone.getKey()).isEmpty() && gone.getValue().complete(null));
    // The peer with the oldest result comes first, so that slow peers starve no other.
    peers.peers().stream()
        .filter(peer -> !underWay.contains(peer.wallet()))
        .filter(peer -> isDue(peer) || awaited.containsKey(peer.wallet()))
        .sorted(Comparator.comparingLong(this::ageNanos).reversed())
        .forEach(waiting::add);
    startSome();
  }

  /**
   * Probes {@code peer} again where its status did not come the last time, and that was {@code
   * pause} ago or longer: somebody waits for what it says. Returns at once.
   */
  public synchronized void retry(Peer peer, Duration pause) {
    Entry entry = entries.get(peer.wallet());
    if (entry == null
        || confirmed(entry).status().isPresent()
        || ticker.nanos() - entry.nanos() < pause.toNanos()
        || underWay.contains(peer.wallet())
        || waiting.contains(peer)) {
      return;
    }
    waiting.add(peer);
    startSome();
  }

  /**
   * Probes {@code peer} for somebody who waits for what it says now. Returns at once.
   *
   * @return completes once a probe has ended that began after this call; is complete where the last
   *     one got no status and took long to find that out, as nobody is to wait for that each time
   */
  public synchronized CompletableFuture<Void> renew(Peer peer) {
    boolean hangs =
        confirmed(peer.wallet())
            .filter(last -> last.status().isEmpty() && last.took().compareTo(PATIENCE) >= 0)
            .isPresent();
    CompletableFuture<Void> probed =
        awaited.computeIfAbsent(peer.wallet(), none -> new CompletableFuture<>());
    if (!underWay.contains(peer.wallet())) {
      waiting.remove(peer);
      waiting.addFirst(peer);
      startSome();
    }
    return hangs ? CompletableFuture.completedFuture(null) : probed;
  }

  /** The last result for the peer with this wallet; empty where none came yet. Returns at once. */
  public Optional<Probe> of(Wallet wallet) {
    return Optional.ofNullable(entries.get(wallet)).map(Entry::result);
  }

  /**
   * As {@link #of}, but without a status unless the peer's kind {@linkplain PeerKind#counts
   * counts}. Replication uses this one, so that any other peer is down.
   */
  public Optional<Probe> confirmed(Wallet wallet) {
    return Optional.ofNullable(entries.get(wallet)).map(this::confirmed);
  }

  /** Returns whether the last probe of this member got its status, and it is a node of ours. */
  public boolean answersAsOurs(Wallet wallet) {
    Entry entry = entries.get(wallet);
    return entry != null
        && entry.result().status().isPresent()
        && transport.kind(entry.peer()) == PeerKind.OURS;
  }

  private Probe confirmed(Entry entry) {
    return transport.kind(entry.peer()).counts() ? entry.result() : entry.withheld();
  }

  private long ageNanos(Peer peer) {
    Entry entry = entries.get(peer.wallet());
    return entry == null ? Long.MAX_VALUE : ticker.nanos() - entry.nanos();
  }

  /**
   * A peer that gives no epoch is probed at the shortest interval: a restart may show only in the
   * number of its keys. So is one whose kind does not count yet.
   */
  private boolean isDue(Peer peer) {
    Entry entry = entries.get(peer.wallet());
    if (entry == null) {
      return true;
    }
    Optional<PeerStatus> status = entry.result().status();
    boolean vague =
        status.isPresent()
            && (status.get().bootEpoch().isEmpty() || !transport.kind(peer).counts());
    Duration lifetime = vague ? LOOK : ttl;
    return ticker.nanos() - entry.nanos() >= Math.min(lifetime.toNanos(), ttl.toNanos());
  }

  /** What a node reported that is registered anew since may be another release's word. */
  private boolean isWanted(Peer peer) {
    Registration asked = Registration.of(peer);
    return wanted
        .peer(peer.wallet())
        .map(now -> now.address().equals(peer.address()) && Registration.of(now).equals(asked))
        .orElseGet(() -> wanted.mayBePeer(peer.wallet()));
  }

  private void startSome() {
    while (underWay.size() < parallel && !waiting.isEmpty()) {
      Peer peer = waiting.remove();
      underWay.add(peer.wallet());
      CompletableFuture<Void> probed = awaited.remove(peer.wallet());
      try {
        executor.execute(() -> ask(peer, probed));
      } catch (RejectedExecutionException e) {
        underWay.remove(peer.wallet());
        if (probed != null) {
          awaited.put(peer.wallet(), probed);
        }
        LOG.log(Level.WARNING, "peers are not probed at this tick: the server has no free thread");
        return;
      }
    }
  }

  private void ask(Peer peer, CompletableFuture<Void> probed) {
    long start = ticker.nanos();
    Failures.caught(() -> transport.status(peer))
        .handle((status, failure) -> result(start, status, failure))
        .whenComplete(
            LogContext.carried(
                (result, unexpected) -> {
                  take(peer, result, unexpected);
                  if (probed != null) {
                    probed.complete(null);
                  }
                }));
  }

  private Probe result(long start, PeerStatus status, Throwable failure) {
    Duration took = Duration.ofNanos(ticker.nanos() - start);
    if (failure == null) {
      OptionalInt ok = OptionalInt.of(PeerHttp.Head.OK);
      return new Probe(ok, took, clock.instant(), Optional.of(status), Optional.empty());
    }
    if (Failures.cause(failure) instanceof PeerException e) {
      Optional<Probe.Failure> why = Optional.of(new Probe.Failure(e.fault(), e.getMessage()));
      return new Probe(e.status(), took, clock.instant(), Optional.empty(), why);
    }
    throw new CompletionException(failure);
  }

  private Entry entry(Peer peer, Probe result) {
    Stream<Duration> earlier =
        Stream.ofNullable(entries.get(peer.wallet())).flatMap(last -> last.roundTrips().stream());
    // After a failure, the route may be another one.
    List<Duration> roundTrips =
        result
            .roundTrip()
            .map(time -> Stream.concat(Stream.of(time), earlier).limit(ROUND_TRIPS).toList())
            .orElse(List.of());
    Probe shown =
        roundTrips.stream().min(Duration::compareTo).map(result::withRoundTrip).orElse(result);
    return new Entry(peer, shown, ticker.nanos(), roundTrips, shown.withoutStatus());
  }

  private synchronized void take(Peer peer, Probe result, Throwable unexpected) {
    underWay.remove(peer.wallet());
    if (unexpected != null) {
      LOG.log(Level.WARNING, "The probe of peer " + peer.wallet() + " failed", unexpected);
    } else if (isWanted(peer)) {
      entries.put(peer.wallet(), entry(peer, result));
    }
    if (awaited.containsKey(peer.wallet())) {
      waiting.addFirst(peer);
    }
    startSome();
  }
}
