package io.novakms.quorum;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The members whose responses one operation needs: a majority of each membership that was in force
 * when it began, and of each that is in force now. A membership that is retired meanwhile still
 * counts, because the responses of new members may predate their copy of its state.
 *
 * <p>Callers also require a majority of this node's own reading of the registry.
 */
public final class Quorum {
  private final Memberships memberships;
  private final MembershipLog atStart;

  Quorum(Memberships memberships, MembershipLog atStart) {
    this.memberships = memberships;
    this.atStart = atStart;
  }

  /** Returns whether a write is safe once {@code holders} have stored it. */
  public boolean isHeldBy(Set<Wallet> holders) {
    return hasMajorities(memberships.log(), holders) || !memberships.isCoordinated();
  }

  /**
   * Returns whether {@code responders} together know every operation that completed before this one
   * began. They may not if a whole change passed meanwhile; the operation must then start again.
   */
  public boolean isReached(Set<Wallet> responders) {
    MembershipLog now = memberships.log();
    return hasMajorities(now, responders) && isContinuous(now) || !memberships.isCoordinated();
  }

  /** As {@link #isReached(Set)}, with a majority of the {@code members} that this node counts. */
  public boolean isReached(Set<Wallet> responders, int members) {
    return responders.size() >= new Majority(members).size() && isReached(responders);
  }

  /** Returns whether every majority of each membership includes one of {@code wallets}. */
  public boolean isMetBy(Set<Wallet> wallets) {
    return !memberships.isCoordinated()
        || Stream.concat(atStart.active().stream(), memberships.log().active().stream())
            .allMatch(
                roster ->
                    roster.members().stream().filter(wallets::contains).count()
                        >= new Majority(roster.members().size()).recovery());
  }

  /** Returns whether a membership change was pending when the operation began. */
  public boolean isJoint() {
    return !atStart.isSettled() && memberships.isCoordinated();
  }

  private boolean hasMajorities(MembershipLog now, Set<Wallet> wallets) {
    return atStart.active().stream().allMatch(roster -> roster.hasMajorityIn(wallets))
        && now.active().stream().allMatch(roster -> roster.hasMajorityIn(wallets));
  }

  private boolean isContinuous(MembershipLog now) {
    return now.floor().equals(atStart.floor())
        || now.active().stream()
            .limit(1)
            .allMatch(oldest -> atStart.active().stream().anyMatch(oldest::hasSameMembers));
  }
}
