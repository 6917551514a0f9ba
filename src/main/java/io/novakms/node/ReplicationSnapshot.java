package io.novakms.node;

import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.quorum.CatchUp;
import io.novakms.sync.claim.ClaimCounts;
import io.novakms.sync.membership.MembershipStatus;
import java.util.Set;
import java.util.TreeSet;

/**
 * How far the requests of apps depend on other members now, and whether all hold the same.
 *
 * @param catchUp whether this node has caught up, and for which members it waits
 * @param hasLostData whether this node reports a loss, and so holds no write
 * @param waitingWrites writes that wait until enough members hold them
 * @param notReplicated writes since the start that too few members held in time
 * @param waitingReads reads of what is not here that wait for members
 * @param undecidedReads such reads since the start that too few members decided in time
 * @param differingPeers peers that held something else when they were last compared with
 * @param uncomparedPeers peers that the last comparison failed with
 * @param repairedRecords records since the start that were missing or older here, and came by
 *     comparing
 * @param claims how conditional writes went
 * @param unprotectedBy the members for whose sake no key is written once, though there are such
 * @param membership the memberships that quorums are counted in
 * @param concern the least write concern of this node
 * @param readsFresh whether default reads need a majority
 */
public record ReplicationSnapshot(
    CatchUp.Status catchUp,
    boolean hasLostData,
    int waitingWrites,
    long notReplicated,
    int waitingReads,
    long undecidedReads,
    long differingPeers,
    long uncomparedPeers,
    long repairedRecords,
    ClaimCounts claims,
    Set<Wallet> unprotectedBy,
    MembershipStatus membership,
    WriteConcern concern,
    boolean readsFresh) {
  /** Copies, in the order of the wallets. */
  public ReplicationSnapshot {
    unprotectedBy = new TreeSet<>(unprotectedBy);
  }

  /**
   * Returns whether this node has yet to copy the other members' claims. Where reads are not fresh,
   * a member may be native, and then the copy never ends.
   */
  public boolean awaitsClaims() {
    return readsFresh && !claims.isCaughtUp();
  }
}
