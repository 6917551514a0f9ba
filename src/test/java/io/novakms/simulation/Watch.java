package io.novakms.simulation;

import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.node.GateState;
import io.novakms.peer.PeerSet;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** What has to be true of a running node at every moment. */
final class Watch {
  /** Whatever a provider's measure is, a node reads the chain within this time. */
  private static final Duration READ = Duration.ofMinutes(1);

  /** What may keep nodes from it for longer. */
  private static final Set<Faults.Kind> AGAINST_READING =
      EnumSet.of(
          Faults.Kind.PROVIDER_SILENT,
          Faults.Kind.PROVIDER_BUSY,
          Faults.Kind.PROVIDER_BROKEN,
          Faults.Kind.PROVIDER_LAGS,
          Faults.Kind.PROVIDER_PARTIAL,
          Faults.Kind.PROVIDER_FORKS,
          Faults.Kind.CHAIN_OUTAGE,
          Faults.Kind.PROVIDER_STUCK,
          Faults.Kind.REORGANISATION,
          Faults.Kind.PAUSE,
          Faults.Kind.SLOW);

  private final Cluster cluster;

  Watch(Cluster cluster) {
    this.cluster = cluster;
  }

  void look(Machine machine) {
    members(machine);
    GateState state = machine.node().gate().state();
    if (machine.opensFirst()) {
      cluster.openedAgain(machine);
    }
    if (state instanceof GateState.Serving serving) {
      open(machine, serving);
    } else if (state instanceof GateState.Unavailable closed) {
      closed(machine, closed);
    }
    if (!machine.node().heartbeat().alive() && !cluster.disturbances().mayBeStuck(machine)) {
      cluster.broken("progress", machine.name() + " ticks no more");
    }
  }

  private void open(Machine machine, GateState.Serving serving) {
    Set<Optional<SecretHash>> shown =
        serving.isInGrace() ? cluster.hashesShownWithinGrace() : cluster.hashesShownLately();
    if (!shown.contains(Optional.of(serving.secret().hash()))) {
      cluster.broken(
          "true-secret", machine.name() + " serves a secret that the chain does not show");
    }
    Duration lease = machine.node().config().tick().lease();
    if (machine.node().gate().leaseLeft(serving).compareTo(lease) > 0) {
      cluster.broken("lease", machine.name() + " has a lease longer than " + lease);
    }
    Duration allowed = serving.isInGrace() ? cluster.plan().grace() : lease;
    if (cluster.disturbances().chainSilentFor().compareTo(allowed.plusSeconds(30)) > 0) {
      cluster.broken("lease", machine.name() + " is open although the chain says nothing");
    }
    if (serving.isInGrace() && (machine.membersInView() == 1 || !mayBeUnread(machine))) {
      cluster.broken("lease", machine.name() + " is in grace without a confirmed outage");
    }
  }

  /** A member whose record a provider did not give is unknown, and not gone. */
  private void members(Machine machine) {
    PeerSet peers = machine.node().peers().current();
    if (peers.refreshedAt().isPresent()
        && !cluster.plan().changesMembers()
        && machine.membersInView() != cluster.membersOfChain()) {
      cluster.broken(
          "unknown",
          machine.name() + " knows " + machine.membersInView() + " members: " + peers.rejected());
    }
  }

  /** A node that starts without data of its own waits for a member that has the cluster's. */
  private boolean mayBeEmpty(Machine machine) {
    return !machine.keepsJournal() || cluster.plan().togglesJournal() || !machine.hasOpenedSince(0);
  }

  private boolean mayBeUnread(Machine machine) {
    return machine.startedAfter(cluster.now() - READ.toNanos())
        || cluster.plan().rates().keySet().stream().anyMatch(AGAINST_READING::contains);
  }

  /**
   * Returns whether the hash was set so recently that a node may still read it as unset. Such a
   * node tries to set the hash again, and the contract refuses that transaction.
   */
  private boolean wasHashJustSet() {
    Set<Optional<SecretHash>> shown = cluster.hashesShownLately();
    return shown.contains(Optional.empty()) && shown.size() > 1;
  }

  /** A closed gate has a reason that is true. */
  private void closed(Machine machine, GateState.Unavailable closed) {
    boolean isTrue =
        switch (closed.reason()) {
          case CHAIN_UNREACHABLE -> mayBeUnread(machine);
          case NOT_REGISTERED -> cluster.disturbances().mayBeUnregistered(machine);
          case CLOCK_SKEW ->
              cluster.plan().rates().containsKey(Faults.Kind.CLOCK_JUMP)
                  || cluster.plan().rates().containsKey(Faults.Kind.CLOCK_DRIFT);
          case TEE_KEY_MISMATCH, TEE_UNREACHABLE, INTERNAL_ERROR, DUPLICATE_NODE -> false;
          case JOURNAL_LOST ->
              mayBeEmpty(machine) || cluster.accidents().hasTouchedJournalOf(machine);
          case JOURNAL_DAMAGED -> cluster.accidents().hasTouchedJournalOf(machine);
          case DISK_STALLED -> cluster.diskFaults().wasSick(machine, READ) || mayBeUnread(machine);
          case HASH_REFUSED ->
              cluster.plan().rates().containsKey(Faults.Kind.HASH_RESET) || wasHashJustSet();
          case AWAITING_BOOTSTRAP -> cluster.hashesShownLately().contains(Optional.empty());
          case AWAITING_CHAIN ->
              cluster.hashesShownLately().contains(Optional.empty())
                  || closed.detail().startsWith("the hash is on the chain");
          default -> true;
        };
    if (!isTrue) {
      cluster.broken(
          closed.reason() == Reason.INTERNAL_ERROR ? "standing" : "unknown",
          machine.name() + " is closed: " + closed.reason().code() + ": " + closed.detail());
    }
  }
}
