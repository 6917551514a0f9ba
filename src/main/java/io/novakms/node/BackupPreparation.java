package io.novakms.node;

import io.novakms.debt.StoreTrust;
import io.novakms.journal.BackupSource;
import io.novakms.message.HeldRecords;
import io.novakms.message.LookupRequest;
import io.novakms.message.LookupResponse;
import io.novakms.message.NotAcknowledgedException;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.HolderStatement;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.CrashConsistentQuorum;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Members;
import io.novakms.quorum.MemoryState;
import io.novakms.quorum.Quorum;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataStore;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.PushFailure;
import io.novakms.sync.SyncContext;
import io.novakms.sync.Waits;
import io.novakms.sync.claim.Claims;
import io.novakms.sync.claim.OpenProposals;
import io.novakms.sync.repair.Repair;
import io.novakms.sync.snapshot.PullReport;
import io.novakms.sync.snapshot.SnapshotOnDemand;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Brings this node's store up to date for a backup, and finds out whether it then holds every write
 * that was acknowledged before.
 *
 * <p>Each such write is held by a majority, so it is enough to merge the records of a majority that
 * has caught up. A legacy member acknowledges writes alone, as does every member if the write
 * concern is below {@code majority}, so those members are all needed. Thread-safe.
 */
public final class BackupPreparation {
  /** Leaves time for the first chunk within the 30 seconds that released commands wait for it. */
  private static final Duration TIME_LIMIT = Duration.ofSeconds(20);

  /** Any key serves to ask a member whether it has caught up. */
  private static final RecordKey ANY_KEY = new RecordKey(AppId.of(1), "nova-kms/backup");

  private final Local local;
  private final Cluster cluster;
  private final SyncContext context;
  private final CatchUp catchUp;
  private final AtomicBoolean isBusy = new AtomicBoolean();

  /**
   * The parts of this node.
   *
   * @param concern {@code KMS_WRITE_CONCERN}
   */
  public record Local(
      Gate gate,
      MasterSecretHolder secret,
      DataStore store,
      boolean hasJournal,
      WriteConcern concern,
      StoreTrust trust) {}

  /** The ways to reach the other members. */
  public record Cluster(
      SyncContext context,
      Supplier<PeerSet> peers,
      Repair repair,
      Claims claims,
      SnapshotOnDemand snapshots,
      OutageComparison outage) {}

  /** Creates the preparation of a node. */
  public BackupPreparation(Local local, Cluster cluster) {
    this.local = local;
    this.cluster = cluster;
    this.context = cluster.context();
    this.catchUp = context.catchUp();
  }

  /**
   * Returns the master secret that this node verified last, however long ago. It is good enough to
   * write or read a backup, which changes nothing and which only holders of that secret can open.
   *
   * @throws KmsException UNAVAILABLE if this process has never verified one
   */
  public VerifiedSecret lastVerifiedSecret() {
    Optional<VerifiedSecret> last =
        local.gate().lastVerifiedSecret().or(local.secret()::lastVerified);
    return last.orElseGet(() -> local.gate().serving().secret());
  }

  /**
   * Merges what the other members hold, for up to 20 seconds, and returns the source of a backup.
   *
   * @throws KmsException UNAVAILABLE if there is no secret, or another backup is being prepared
   */
  public BackupSource prepare() throws InterruptedException {
    VerifiedSecret secret = lastVerifiedSecret();
    RecordsUnderSecret records = local.store().under(secret.hash());
    Instant begunAt = local.store().clock().instant();
    if (!isBusy.compareAndSet(false, true)) {
      throw KmsException.unavailable("another backup is under way: wait for it");
    }
    try {
      return new BackupSource(secret.secret(), records, begunAt, new Attempt(secret).missing());
    } finally {
      isBusy.set(false);
    }
  }

  /** The preparation of one backup. */
  private final class Attempt {
    private final VerifiedSecret secret;
    private final long deadline = context.ticker().nanos() + TIME_LIMIT.toNanos();
    private final Quorum quorum = catchUp.memberships().quorum();
    private final PeerSet peers = cluster.peers().get();
    private final Set<Wallet> legacy = catchUp.members().map(Members::legacy).orElse(Set.of());

    /** The members, including this one, whose records are all here, and which had caught up. */
    private final Map<Wallet, IncarnationView> merged = new ConcurrentSkipListMap<>();

    /** Why each of the other members does not count. */
    private final Map<Wallet, String> problems = new ConcurrentSkipListMap<>();

    Attempt(VerifiedSecret secret) {
      this.secret = secret;
      peers.wallets().forEach(member -> problems.put(member, "no answer in time"));
      peers.unknown().keySet().forEach(member -> problems.put(member, "its record is unknown"));
    }

    Optional<String> missing() throws InterruptedException {
      if (catchUp.members().isEmpty()) {
        return Optional.of("this node does not know the members yet");
      }
      if (local.trust().followGate().isEmptyStart()) {
        return Optional.of(
            "this node started empty, and has not received the cluster's data from a member or a"
                + " complete backup");
      }
      try {
        return isMembershipCurrent() ? mergeMajority() : compareInOutage();
      } catch (KmsException e) {
        return Optional.of(
            "this node cannot compare its records with the members': " + e.getMessage());
      }
    }

    private boolean isMembershipCurrent() {
      try (GatePermit permit = local.gate().enterAsLastKnownPeer()) {
        return !permit.isInGrace();
      }
    }

    private Optional<String> mergeMajority() throws InterruptedException {
      OpenProposals proposals = new OpenProposals(cluster.claims(), secret);
      Optional<IncarnationView> self =
          catchUp
              .caughtUpView(secret.hash())
              .filter(view -> local.hasJournal() || proposals.areOwnKnown());
      countSelf(self);
      CompletableFuture<Void> enough = new CompletableFuture<>();
      List<CompletableFuture<?>> copies = new ArrayList<>();
      for (Peer peer : peers.peers()) {
        if (!legacy.contains(peer.wallet())) {
          copies.add(noted(peer, () -> copy(peer, proposals), view -> count(view, enough)));
        }
      }
      Waits.all(copies.stream()).thenRun(() -> enough.complete(null));
      for (Peer peer : peers.peers()) {
        if (legacy.contains(peer.wallet())) {
          pull(peer);
        }
      }
      if (!hasEnough(counted())) {
        await(enough);
      }
      if (!hasEnough(counted()) || !hasAllLegacyMembers()) {
        return Optional.of(describe("too few members gave their records"));
      }
      return await(proposals.decide())
          ? Optional.empty()
          : Optional.of("conditional writes that were under way could not be decided in time");
    }

    private Optional<String> compareInOutage() throws InterruptedException {
      HeldRecords own = cluster.outage().summary(secret);
      countSelf(Optional.of(catchUp.own()).filter(view -> own.isCaughtUp()));
      Map<Wallet, HeldRecords> responses = new ConcurrentSkipListMap<>();
      List<CompletableFuture<?>> requests = new ArrayList<>();
      for (Peer peer : peers.peers()) {
        Consumer<HeldRecords> keep = held -> responses.put(peer.wallet(), held);
        requests.add(noted(peer, () -> cluster.outage().ask(secret, peer), keep));
      }
      await(Waits.all(requests.stream()));
      Set<Wallet> equal = new HashSet<>(merged.keySet());
      responses.forEach(
          (member, held) -> {
            if (!held.isCaughtUp()) {
              problems.put(member, "it has not caught up");
            } else if (held.digest().equals(own.digest())) {
              equal.add(member);
              problems.remove(member);
            } else {
              problems.put(member, "it holds other records; make a backup there, too");
            }
          });
      return responses.keySet().containsAll(peers.wallets()) && hasEnough(equal)
          ? Optional.empty()
          : Optional.of(
              describe(
                  "without the chain, all members must respond and a majority must hold the same"
                      + " records as this node"));
    }

    private void countSelf(Optional<IncarnationView> self) {
      Wallet wallet = context.self().get();
      self.ifPresentOrElse(
          view -> merged.put(wallet, view),
          () -> problems.put(wallet, "this node has not caught up"));
    }

    private void count(IncarnationView view, CompletableFuture<Void> enough) {
      merged.put(view.member(), view);
      problems.remove(view.member());
      if (hasEnough(counted())) {
        enough.complete(null);
      }
    }

    private Set<Wallet> counted() {
      return CrashConsistentQuorum.members(List.copyOf(merged.values()));
    }

    private boolean hasEnough(Set<Wallet> members) {
      int askable = 1 + (int) peers.wallets().stream().filter(w -> !legacy.contains(w)).count();
      boolean needsAll = local.concern().compareTo(WriteConcern.MAJORITY) < 0;
      return members.size() >= (needsAll ? askable : new Majority(askable).size())
          && quorum.isReached(members);
    }

    private boolean hasAllLegacyMembers() {
      return legacy.stream().noneMatch(problems::containsKey);
    }

    /** Proposals are read before records, because a decided proposal moves to the records. */
    private CompletableFuture<IncarnationView> copy(Peer peer, OpenProposals proposals) {
      // Beside a member with a journal, a conditional write is stored before it is acknowledged.
      boolean readsProposals = !local.hasJournal() && mayKeepProposals(peer);
      return caughtUpView(peer)
          .thenCompose(
              before ->
                  (readsProposals ? proposals.addFrom(peer) : CompletableFuture.allOf())
                      .thenCompose(none -> cluster.repair().copyFrom(secret, peer))
                      .thenCompose(none -> caughtUpView(peer))
                      .thenApply(after -> sameIncarnation(before, after)));
    }

    private boolean mayKeepProposals(Peer peer) {
      return context.transport().kind(peer) != PeerKind.NATIVE;
    }

    private CompletableFuture<IncarnationView> caughtUpView(Peer peer) {
      LookupRequest request = new LookupRequest(catchUp.state(secret.hash()), List.of(ANY_KEY));
      return context
          .tryAsk(peer, request.toJson(), secret, context.requestTime())
          .thenApplyAsync(
              json -> {
                MemoryState memory = LookupResponse.of(json, request, peer.wallet()).memory();
                catchUp.learn(memory.view());
                // A member that only votes by consent lacks the data of members that are down.
                if (!memory.isCaughtUp()
                    || HolderStatement.state(json).filter(own -> !own.isCaughtUp()).isPresent()) {
                  throw new NotAcknowledgedException("it has not caught up");
                }
                return memory.view();
              },
              context.scheduler());
    }

    private void pull(Peer peer) throws InterruptedException {
      PullReport report = cluster.snapshots().pull(secret, peer, context.ticker().until(deadline));
      if (report.complete() && report.rejected() == 0) {
        problems.remove(peer.wallet());
      } else {
        problems.put(
            peer.wallet(),
            report.complete() ? "not all of its records could be taken" : report.detail());
      }
    }

    /** Runs {@code request}, and notes why it failed if it does. The result never fails. */
    private <T> CompletableFuture<?> noted(
        Peer peer, Supplier<CompletableFuture<T>> request, Consumer<T> done) {
      return CompletableFuture.allOf()
          .thenCompose(none -> request.get())
          .thenAccept(done)
          .exceptionally(
              failure -> {
                problems.put(
                    peer.wallet(), PushFailure.logged("preparing a backup", failure).detail());
                return null;
              });
    }

    private boolean await(CompletableFuture<?> future) throws InterruptedException {
      return context.scheduler().succeedsWithin(future, context.ticker().until(deadline));
    }

    private String describe(String rule) {
      String members =
          problems.entrySet().stream()
              .map(problem -> problem.getKey() + ": " + problem.getValue())
              .collect(Collectors.joining("; "));
      return rule + " (" + (members.isEmpty() ? "the membership is changing" : members) + ")";
    }
  }

  private static IncarnationView sameIncarnation(IncarnationView before, IncarnationView after) {
    if (after.incarnation() != before.incarnation()) {
      throw new NotAcknowledgedException("it restarted while its records were copied");
    }
    return after;
  }
}
