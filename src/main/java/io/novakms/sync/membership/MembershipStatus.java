package io.novakms.sync.membership;

import io.novakms.model.Wallet;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.Quorum;
import io.novakms.quorum.Roster;
import java.util.Set;

/**
 * What an operator sees of membership changes.
 *
 * @param log the memberships that are in force
 * @param isBehind whether a peer has read a later membership than this node's provider shows
 * @param awaited the members of former memberships that the pending change waits for
 * @param quorum the members that a write needs now
 */
public record MembershipStatus(
    MembershipLog log, boolean isBehind, Set<Wallet> awaited, Quorum quorum) {
  /** Returns the newest membership that this node knows; none before its first reading. */
  public Set<Wallet> members() {
    return log.newest().map(Roster::members).orElse(Set.of());
  }
}
