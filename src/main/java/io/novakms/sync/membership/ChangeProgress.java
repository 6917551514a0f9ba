package io.novakms.sync.membership;

import io.novakms.diagnostics.LogContext;
import io.novakms.message.MembershipReport;
import io.novakms.model.Wallet;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.CrashConsistentQuorum;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.Memberships;
import io.novakms.quorum.MemoryState;
import io.novakms.quorum.Roster;
import io.novakms.quorum.StateTransfer;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * How far this node and its peers are in a membership change. Retires the former memberships when a
 * majority of the new one is prepared. Safe for use by many threads.
 */
final class ChangeProgress {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  private final Memberships memberships;

  // All guarded by the lock of this object, as are the fields of an attempt.
  private final Map<Wallet, MembershipReport> reports = new HashMap<>();
  private Optional<Attempt> current = Optional.empty();

  /** The preparation of one incarnation of this node for one membership. */
  static final class Attempt {
    private final long incarnation;
    private final StateTransfer transfer = new StateTransfer();
    private final Roster target;
    private Optional<Roster> inherited = Optional.empty();
    private Optional<Roster> preparedFor = Optional.empty();
    private Set<Wallet> awaited = Set.of();

    private Attempt(Roster target, long incarnation) {
      this.target = target;
      this.incarnation = incarnation;
    }
  }

  ChangeProgress(Memberships memberships) {
    this.memberships = memberships;
  }

  /**
   * Starts an attempt if the newest membership has none, and checks whether it is complete.
   *
   * @param gone the members that are not waited for
   * @return whether this call found this node prepared for the first time
   */
  synchronized boolean evaluate(MemoryState self, Set<Wallet> gone) {
    MembershipLog log = memberships.log();
    long incarnation = self.view().incarnation();
    current =
        current
            .filter(attempt -> attempt.incarnation == incarnation && isCurrent(attempt, log))
            .or(
                () ->
                    log.newest().filter(log::isSupersededBy).map(r -> new Attempt(r, incarnation)));
    if (log.isSettled() || unfinished().isEmpty()) {
      return false;
    }
    Attempt attempt = current.orElseThrow();
    attempt.awaited = attempt.transfer.awaited(log.former(), self, gone);
    if (self.isInDebt()) {
      // Its copy would disappear if its former journal took the place of the present one.
      return false;
    }
    attempt.preparedFor =
        attempt.awaited.isEmpty()
            ? Optional.of(attempt.target)
            : attempt.inherited.filter(log::isSupersededBy);
    retire(self);
    return attempt.preparedFor.isPresent();
  }

  /** Returns the attempt that still needs copies. */
  synchronized Optional<Attempt> unfinished() {
    return current.filter(attempt -> attempt.preparedFor.isEmpty());
  }

  /** Returns whether a copy from {@code peer} may help {@code attempt}. */
  synchronized boolean needs(Attempt attempt, Wallet peer, MemoryState self) {
    return !attempt.transfer.hasAllOf(peer, self) || isPrepared(reports.get(peer));
  }

  /**
   * Notes the end of a copy. The state of one prepared peer is as good as that of a majority.
   *
   * @param source the peer's report from before the copy; empty if the copy failed
   */
  synchronized void copied(Attempt attempt, Wallet peer, Optional<MembershipReport> source) {
    source.ifPresentOrElse(
        report -> attempt.transfer.copied(report.memory()), () -> attempt.transfer.failed(peer));
    if (isPrepared(source.orElse(null))) {
      attempt.inherited = source.flatMap(MembershipReport::preparedFor);
    }
  }

  /** Notes the report of a peer. */
  synchronized void reported(MembershipReport report, MemoryState self) {
    reports.put(report.memory().view().member(), report);
    retire(self);
  }

  /** Returns the membership that the present incarnation of this node is prepared for. */
  synchronized Optional<Roster> preparedFor(MemoryState self) {
    return current
        .filter(attempt -> attempt.incarnation == self.view().incarnation())
        .flatMap(attempt -> attempt.preparedFor);
  }

  /** Returns the members that this node waits for, as of the last evaluation. */
  synchronized Set<Wallet> awaited() {
    return unfinished().map(attempt -> attempt.awaited).orElse(Set.of());
  }

  private static boolean isCurrent(Attempt attempt, MembershipLog log) {
    return log.isSupersededBy(attempt.preparedFor.orElse(attempt.target));
  }

  private boolean isPrepared(MembershipReport report) {
    return report != null
        && report.preparedFor().filter(memberships.log()::isSupersededBy).isPresent();
  }

  private void retire(MemoryState self) {
    MembershipLog log = memberships.log();
    if (log.isSettled()) {
      reports.clear();
      return;
    }
    Roster newest = log.newest().orElseThrow();
    reports.keySet().retainAll(newest.members());
    List<MembershipReport> prepared = new ArrayList<>(reports.values());
    prepared.add(new MembershipReport(log, self, preparedFor(self)));
    prepared.removeIf(report -> report.preparedFor().filter(log::isSupersededBy).isEmpty());
    List<IncarnationView> views = prepared.stream().map(one -> one.memory().view()).toList();
    if (newest.hasMajorityIn(CrashConsistentQuorum.members(views))) {
      ChainPosition floor =
          prepared.stream()
              .map(report -> report.preparedFor().orElseThrow().seenAt())
              .min(ChainPosition::compareTo)
              .orElseThrow();
      memberships.merge(log.retiredBefore(floor));
      LOG.log(Level.INFO, "the membership change is complete: {0}", newest.members());
    }
  }
}
