package io.novakms.sync.snapshot;

import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.repair.TransferState;
import io.novakms.sync.snapshot.SnapshotTransfer.Outcome;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Copies the records of whole members into the memory of a node whose journal is damaged, over as
 * many ticks as it takes. The first member sends its snapshot, and the others only what that lacks.
 * No file changes, and no member counts this node as a holder. Not thread-safe.
 */
public final class ReplacementPull {
  /** Maximum number of attempts that one member may fill before the others are asked. */
  private static final int ATTEMPTS_PER_TURN = 120;

  private final SyncContext context;
  private final RecordIntake intake;
  private final TransferState transfers;
  private final Function<Wallet, Optional<PeerStatus>> statuses;
  private final Duration attemptTime;
  private final Map<Wallet, Copy> copies = new HashMap<>();
  private Optional<String> failure = Optional.empty();

  /** A copy counts only while the member's state and this node's memory stay the same. */
  private record Conditions(String state, SecretHash secret, long ownIncarnation) {}

  private record Copy(Conditions conditions, SnapshotTransfer transfer) {}

  /** Creates a pull of which one {@link #attempt} takes at most {@code attemptTime}. */
  public ReplacementPull(
      SyncContext context,
      RecordIntake intake,
      TransferState transfers,
      Function<Wallet, Optional<PeerStatus>> statuses,
      Duration attemptTime) {
    this.context = context;
    this.intake = intake.unlogged();
    this.transfers = transfers;
    this.statuses = statuses;
    this.attemptTime = attemptTime;
  }

  /**
   * Continues to copy, until the members that were copied {@code areEnough}.
   *
   * @param whole the present state of each whole member
   * @return whether a transfer is still running
   */
  public boolean attempt(
      VerifiedSecret secret,
      PeerSet peers,
      Map<Wallet, String> whole,
      Predicate<Set<Wallet>> areEnough) {
    long end = context.ticker().nanos() + attemptTime.toNanos();
    failure = Optional.empty();
    List<Peer> sources =
        peers.peers().stream()
            .filter(peer -> whole.containsKey(peer.wallet()))
            .sorted(Comparator.comparing(peer -> !isRunning(peer)))
            .toList();
    try {
      for (Peer peer : sources) {
        if (!areEnough.test(copied(secret, whole))
            && continues(secret, peer, whole.get(peer.wallet()), end)) {
          return true;
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    transfers.endLoading();
    return false;
  }

  /** Returns those of {@code whole} whose records were all copied in their present state. */
  public Set<Wallet> copied(VerifiedSecret secret, Map<Wallet, String> whole) {
    return whole.keySet().stream()
        .filter(
            member ->
                current(member, conditions(secret, whole.get(member)))
                    .filter(SnapshotTransfer::isComplete)
                    .isPresent())
        .collect(Collectors.toSet());
  }

  /** Returns the progress of the running transfer, in words for an operator. */
  public Optional<String> progress() {
    return transfers.loading();
  }

  /** Returns why a transfer has failed in the latest {@link #attempt}. */
  public Optional<String> failure() {
    return failure;
  }

  /** Cancels the requests in flight. The next {@link #attempt} resumes their transfers. */
  public void pause() {
    copies.values().forEach(copy -> copy.transfer().cancel());
    transfers.endLoading();
    failure = Optional.empty();
  }

  /** Forgets which members were copied. Their records stay in the store. */
  public void end() {
    pause();
    copies.clear();
  }

  private boolean continues(VerifiedSecret secret, Peer peer, String state, long end)
      throws InterruptedException {
    Conditions conditions = conditions(secret, state);
    Optional<SnapshotTransfer> transfer =
        current(peer.wallet(), conditions)
            .or(() -> statuses.apply(peer.wallet()).map(s -> begin(secret, peer, s, conditions)))
            .filter(begun -> !begun.isComplete());
    if (transfer.isEmpty()) {
      return false;
    }
    SnapshotTransfer.End ended = transfer.get().run(peer, end, transfers::reportLoading);
    if (ended.outcome() == Outcome.FAILED || ended.outcome() == Outcome.TOO_LARGE) {
      failure = Optional.of("Copying from member " + peer.wallet() + " failed: " + ended.detail());
    }
    return ended.outcome() == Outcome.RUNNING;
  }

  private SnapshotTransfer begin(
      VerifiedSecret secret, Peer peer, PeerStatus status, Conditions conditions) {
    Duration turn = attemptTime.multipliedBy(ATTEMPTS_PER_TURN);
    SnapshotTransfer.Source source = new SnapshotTransfer.Source(peer, status, true, turn);
    SnapshotTransfer transfer =
        new SnapshotTransfer(context, intake, secret, source, Optional.empty());
    Optional.ofNullable(copies.put(peer.wallet(), new Copy(conditions, transfer)))
        .ifPresent(old -> old.transfer().cancel());
    return transfer;
  }

  private boolean isRunning(Peer peer) {
    Copy copy = copies.get(peer.wallet());
    return copy != null && copy.transfer().isRunning();
  }

  private Optional<SnapshotTransfer> current(Wallet member, Conditions now) {
    return Optional.ofNullable(copies.get(member))
        .filter(copy -> copy.conditions().equals(now))
        .map(Copy::transfer);
  }

  private Conditions conditions(VerifiedSecret secret, String state) {
    return new Conditions(state, secret.hash(), context.catchUp().incarnation());
  }
}
