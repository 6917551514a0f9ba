package io.novakms.node;

import io.novakms.peer.PeerSet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.ExpirySweeper;
import io.novakms.sync.legacy.LegacyMembers;
import io.novakms.sync.membership.MembershipChange;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.repair.Repair;

/**
 * The last step of a tick: forgets what no member needs any more, pushes changes to the peers,
 * takes what legacy members have, and compares itself with the rest. Each does only what is due.
 */
public final class ReplicationRound implements NodeTick.Push {
  private final ExpirySweeper sweeper;
  private final StaleData stale;
  private final DeltaPush push;
  private final LegacyMembers legacy;
  private final Repair repair;
  private final MembershipChange membership;
  private final Runnable leave;

  /**
   * The round of one node.
   *
   * @param leave gives the other members what they lack, within a few seconds, as soon as the
   *     registry has this node no more
   */
  public ReplicationRound(
      ExpirySweeper sweeper,
      StaleData stale,
      DeltaPush push,
      LegacyMembers legacy,
      Repair repair,
      MembershipChange membership,
      Runnable leave) {
    this.sweeper = sweeper;
    this.stale = stale;
    this.push = push;
    this.legacy = legacy;
    this.repair = repair;
    this.membership = membership;
    this.leave = leave;
  }

  @Override
  public String push(VerifiedSecret secret, PeerSet members) {
    sweeper.run();
    stale.member(members);
    String pushed = push.push(secret, members);
    legacy.pull(secret, members);
    repair.run(secret, members);
    membership.advance(secret, members);
    return pushed;
  }

  @Override
  public void removed(PeerSet others, boolean wasMember) {
    if (wasMember) {
      leave.run();
    }
    stale.removed(others);
  }
}
