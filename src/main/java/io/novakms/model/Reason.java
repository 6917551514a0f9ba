package io.novakms.model;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/** Why a node is not serving. The code is part of the node's interface: operators search for it. */
public enum Reason implements Word {
  /** No tick has finished yet. */
  STARTING,
  /** The chain could not be read, and the lease ran out. */
  CHAIN_UNREACHABLE,
  /** The TEE could not be reached, and the lease ran out. */
  TEE_UNREACHABLE,
  /** The registry does not list this node's wallet as an ACTIVE, verified instance of the KMS. */
  NOT_REGISTERED,
  /** The registered teePubkey is not this TEE's. */
  TEE_KEY_MISMATCH,
  /** The chain shows no hash, and this node has no secret and may not make one. */
  AWAITING_BOOTSTRAP,
  /** Another node holds a secret and does not, or can't, set its hash. */
  AWAITING_HOLDER,
  /** A hash was sent, and this node waits for the chain to show and confirm it. */
  AWAITING_CHAIN,
  /** The chain shows a hash, and a member that holds a secret has yet to read or accept it. */
  AWAITING_SECRET,
  /** The transaction that sets the hash was refused. */
  HASH_REFUSED,
  /** No peer gave a secret whose hash is the chain's, though one may have it. */
  SECRET_UNAVAILABLE,
  /**
   * Members have the master secret, and this node gets it from none: they don't allow the image
   * that it runs, or it does not allow theirs.
   */
  SECRET_REFUSED,
  /** This node may connect to no other member: all have private addresses. */
  PEERS_NOT_ALLOWED,
  /** All other members answered, and none has the secret whose hash the chain shows. */
  SECRET_LOST,
  /** The chain shows the hash of a master secret that a rotation has superseded. */
  SECRET_ROLLED_BACK,
  /** An unrelated master secret would replace an earlier one, and no operator has allowed it. */
  SECRET_NEEDS_CONSENT,
  /** The chain names a master secret that does not match {@code KMS_SECRET_ORIGIN}. */
  SECRET_WRONG_ORIGIN,
  /** The node's secrets file exists, and can't be read. */
  SECRET_UNREADABLE,
  /** The node needs its disk before it can serve, and an operation on the disk hangs. */
  DISK_STALLED,
  /** The node reads its journal. */
  JOURNAL_LOADING,
  /** The node's journal can't be used; see the detail. */
  JOURNAL_UNUSABLE,
  /** Only a journal of an earlier generation exists, and no operator has allowed reading it. */
  JOURNAL_NEEDS_CONSENT,
  /**
   * This node has lost its journal, has an old copy, or belongs to a cluster that started empty.
   */
  JOURNAL_LOST,
  /** The journal is damaged, too few members can replace it, and no operator has consented. */
  JOURNAL_DAMAGED,
  /** Another process with this node's keys answers at the registered URL. */
  DUPLICATE_NODE,
  /** This node made the master secret, and no other member has it yet. */
  AWAITING_COPY,
  /** No peer gave a snapshot of the data yet. */
  AWAITING_SNAPSHOT,
  /** This node may lack a lock, and members that may have it are still starting. */
  AWAITING_LOCKS,
  /** The only snapshots that are to be had are longer than this node, or its TEE, can take. */
  SNAPSHOT_TOO_LARGE,
  /** The node answers requests of its own first, so that it is quick when it opens. */
  WARMING_UP,
  /** This node's clock differs too much from the chain's or from its peers'. */
  CLOCK_SKEW,
  /** Another member has read a later membership than this node's provider shows. */
  REGISTRY_BEHIND,
  /** No tick verified everything for as long as the lease lasts. */
  LEASE_EXPIRED,
  /** An operator closed the gate. */
  DRAINED,
  /** The node is shutting down. */
  STOPPING,
  /** A fault of the node itself; its log has more. */
  INTERNAL_ERROR;

  /** The longest time for which a step of a start is ordinary: 64 blocks of Ethereum, and more. */
  public static final Duration MAX_START_STEP = Duration.ofMinutes(15);

  private static final Set<Reason> START_STEPS =
      EnumSet.of(
          STARTING,
          AWAITING_BOOTSTRAP,
          AWAITING_CHAIN,
          AWAITING_SECRET,
          AWAITING_COPY,
          JOURNAL_LOADING,
          AWAITING_SNAPSHOT,
          AWAITING_LOCKS,
          WARMING_UP);

  /** Returns the reason with this code; empty if this release does not know it. */
  public static Optional<Reason> of(String code) {
    return Word.find(values(), code);
  }

  /** Returns whether a start without faults can show this reason, which then ends by itself. */
  public boolean isStartStep() {
    return START_STEPS.contains(this);
  }

  /** Returns whether the node waits for lost data, which a complete backup would replace. */
  public boolean isLossOfData() {
    return this == JOURNAL_LOST || this == JOURNAL_DAMAGED;
  }

  /** The code that answers and logs carry. */
  public String code() {
    return word();
  }
}
