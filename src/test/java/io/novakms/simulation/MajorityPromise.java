package io.novakms.simulation;

import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.sync.membership.MembershipStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Says at which nodes the promise {@code majority} applies, and so holds all of its exclusions. A
 * node's own doubts excuse it only if something has really happened to its journal or its wallet.
 */
final class MajorityPromise {
  /**
   * After a crash, a journal of nearly {@code TOMBSTONE_RETENTION_MS} can't be told from an old
   * image of the machine. Only runs that forget deletions reach that age.
   */
  private static final Duration OLD = Duration.ofSeconds(90);

  private final Cluster cluster;
  private final Map<Machine, Wallet> firstWallets = new HashMap<>();

  /** The machines that were seen to have made up for whatever they had lost. */
  private final Set<Machine> healed = new HashSet<>();

  MajorityPromise(Cluster cluster) {
    this.cluster = cluster;
    cluster.machines().forEach(machine -> firstWallets.put(machine, machine.wallet()));
  }

  /** Forgets which members had caught up, because accidents may have happened since. */
  void forgetHealed() {
    healed.clear();
  }

  /** Notes which members have caught up. */
  void noteHealed() {
    cluster.machines().stream().filter(MajorityPromise::hasCaughtUp).forEach(healed::add);
  }

  /** Returns the members of {@code connected} that must serve every call; none if excluded. */
  List<Machine> owingService(List<Machine> connected) {
    List<Machine> whole =
        connected.stream().filter(Machine::isRunning).filter(this::hasWholeJournal).toList();
    Set<Wallet> wallets = whole.stream().map(Machine::wallet).collect(Collectors.toSet());
    boolean applies =
        cluster.plan().writeConcern() == WriteConcern.MAJORITY
            && cluster.walletsWithoutClaims().findAny().isEmpty()
            && knowsReleases()
            && whole.size() > cluster.membersOfChain() / 2
            && whole.stream().noneMatch(node -> lacksFormerMajority(node, wallets));
    return applies ? whole : List.of();
  }

  /**
   * A member of a new cluster may be native until it has said otherwise. The first key record is
   * written once every member has done so.
   */
  private boolean knowsReleases() {
    return cluster.machines().stream().anyMatch(node -> !LockCalls.keyRecords(node).isEmpty());
  }

  private boolean hasWholeJournal(Machine machine) {
    boolean mayLackData =
        cluster.plan().togglesJournal()
            || !machine.wallet().equals(firstWallets.get(machine))
            || cluster.plan().forgetsDeletions() && machine.longestCrash().compareTo(OLD) > 0
            || cluster.accidents().hasTouchedJournalOf(machine);
    return machine.keepsJournal()
        && !machine.hasDamagedJournal()
        && (!mayLackData || healed.contains(machine));
  }

  private boolean lacksFormerMajority(Machine node, Set<Wallet> wallets) {
    MembershipStatus status = node.node().observer().snapshot().replication().membership();
    return cluster.plan().changesMembers()
        && !status.log().isSettled()
        && !status.quorum().isReached(wallets);
  }

  private static boolean hasCaughtUp(Machine machine) {
    return machine.isOpen()
        && !machine.node().trust().isLost()
        && machine.node().catchUp().status().isCaughtUp()
        && machine.node().claims().counts().isCaughtUp();
  }
}
