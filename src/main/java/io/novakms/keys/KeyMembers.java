package io.novakms.keys;

import io.novakms.message.DeltaRequest;
import io.novakms.message.DeltaResponse;
import io.novakms.message.RecordData;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerKinds;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.Roster;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.Change;
import io.novakms.sync.NativeMembers;
import io.novakms.sync.SyncContext;
import io.novakms.sync.WaitingRequests;
import io.novakms.sync.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Finds out which other members keep key records. Safe for use by many threads. */
public final class KeyMembers {
  /** The protocol number from which a node keeps key records and enforces locks. */
  public static final int SINCE_PROTOCOL = 2;

  /** The protocol number from which a node can read revocations, and the use of grants. */
  private static final int GRANTS_SINCE_PROTOCOL = 3;

  private final SyncContext context;
  private final Supplier<PeerSet> members;
  private final PeerKinds kinds;
  private final NativeMembers natives;
  private final Duration timeout;
  private final boolean admitsNatives;

  /**
   * Creates an instance that waits {@code timeout} for the members' responses.
   *
   * @param admitsNatives whether the settings are those of a cluster with native members
   */
  public KeyMembers(
      SyncContext context,
      Supplier<PeerSet> members,
      PeerKinds kinds,
      Duration timeout,
      boolean admitsNatives) {
    this.context = context;
    this.members = members;
    this.kinds = kinds;
    this.natives = new NativeMembers(kinds::of);
    this.timeout = timeout;
    this.admitsNatives = admitsNatives;
  }

  /** Returns the members that are known to be native. */
  public Set<Wallet> unable() {
    return natives.seen(members.get());
  }

  /** Returns the members of {@link #unable}, and those whose release is unknown. */
  Set<Wallet> notStating() {
    return kinds.notStating(members.get(), SINCE_PROTOCOL);
  }

  /** Refuses to issue a grant before all members have once been able to follow a revocation. */
  void requireGrants() {
    PeerSet now = members.get();
    if (!now.isAlone() && !kinds.haveAllStated(now, GRANTS_SINCE_PROTOCOL)) {
      throw upgradePending(kinds.notStating(now, GRANTS_SINCE_PROTOCOL));
    }
  }

  /** As {@link #requireGrants}, but a silent member must not keep a grant alive. */
  void requireRevocations() {
    PeerSet now = members.get();
    Set<Wallet> older = new TreeSet<>();
    now.peers().stream()
        .filter(peer -> kinds.of(peer) == PeerKind.OURS)
        .filter(peer -> !kinds.hasStated(peer, GRANTS_SINCE_PROTOCOL))
        .forEach(peer -> older.add(peer.wallet()));
    if (!older.isEmpty() && !kinds.haveAllStated(now, GRANTS_SINCE_PROTOCOL)) {
      throw upgradePending(older);
    }
  }

  private static KmsException upgradePending(Set<Wallet> others) {
    return new KmsException(
        KmsException.Kind.CONFLICT,
        KeyRecords.UPGRADE_PENDING,
        "grants work once every member runs release 3.0.0 or later, and some run another or do not"
            + (" respond" + (others.isEmpty() ? "" : ": " + others))
            + ". Upgrade, start or remove them. Nothing was changed");
  }

  /** Returns those of {@code wallets} that may be unable to enforce a lock. */
  Set<Wallet> possiblyUnable(Set<Wallet> wallets) {
    PeerSet now = members.get();
    Set<Wallet> doubtful = new TreeSet<>(wallets);
    doubtful.removeIf(wallet -> now.peer(wallet).filter(this::isAble).isPresent());
    return doubtful;
  }

  private boolean isAble(Peer peer) {
    return kinds.hasStated(peer, SINCE_PROTOCOL)
        || !admitsNatives && kinds.of(peer) == PeerKind.UNKNOWN;
  }

  /**
   * Sends {@code records} to each member that keeps key records, and an empty push to the others.
   *
   * @return the members that did not both take them and state the protocol number, including those
   *     that only another member knows; never fails
   */
  CompletableFuture<Set<Wallet>> confirm(VerifiedSecret secret, List<Change> records) {
    PeerSet now = members.get();
    Set<Wallet> confirmed = ConcurrentHashMap.newKeySet();
    return Waits.all(now.peers().stream().map(peer -> confirm(secret, peer, records, confirmed)))
        .handle((done, failure) -> pending(now, confirmed));
  }

  /**
   * Each response has brought its sender's memberships, as of after it took the records. A member
   * that none of them lists gets the records with its snapshot.
   */
  private Set<Wallet> pending(PeerSet asked, Set<Wallet> confirmed) {
    Set<Wallet> pending = new TreeSet<>(asked.wallets());
    context.catchUp().memberships().log().newest().map(Roster::members).ifPresent(pending::addAll);
    pending.removeAll(confirmed);
    pending.remove(context.self().get());
    return pending;
  }

  /**
   * Sends {@code records} to each member that keeps key records.
   *
   * @return completes as soon as one has taken them, or when none can
   */
  CompletableFuture<Void> sendToAny(VerifiedSecret secret, List<Change> records) {
    CompletableFuture<Void> over = new CompletableFuture<>();
    Stream<CompletableFuture<?>> calls =
        members.get().peers().stream()
            .filter(peer -> kinds.hasStated(peer, SINCE_PROTOCOL))
            .map(
                peer -> push(secret, peer, records).thenApply(took -> took && over.complete(null)));
    Waits.all(calls).whenComplete((done, failure) -> over.complete(null));
    return over;
  }

  /** Waits for a result of {@link #confirm}. Without one, no member has confirmed anything. */
  Set<Wallet> await(CompletableFuture<Set<Wallet>> pending) {
    return new WaitingRequests(context.scheduler(), context.ticker())
        .await(pending, timeout.multipliedBy(3))
        .orElseGet(() -> new TreeSet<>(members.get().wallets()));
  }

  private CompletableFuture<?> confirm(
      VerifiedSecret secret, Peer peer, List<Change> records, Set<Wallet> confirmed) {
    CompletableFuture<Boolean> isAble =
        kinds.hasStated(peer, SINCE_PROTOCOL)
            ? CompletableFuture.completedFuture(true)
            : push(secret, peer, List.of());
    return isAble
        .thenCompose(
            able -> able ? push(secret, peer, records) : CompletableFuture.completedFuture(false))
        .thenApply(took -> took && confirmed.add(peer.wallet()));
  }

  /** Returns whether the member took all records, and stated the protocol number. */
  private CompletableFuture<Boolean> push(VerifiedSecret secret, Peer peer, List<Change> records) {
    DeltaRequest push =
        new DeltaRequest(
            Optional.of(context.self().get()), RecordData.of(records), false, Optional.empty());
    return context
        .tryAsk(peer, push.toJson(), secret, timeout)
        .thenApply(
            response ->
                DeltaResponse.of(response, records.size(), peer.wallet()).rejected() == 0
                    && kinds.hasStated(peer, SINCE_PROTOCOL));
  }
}
