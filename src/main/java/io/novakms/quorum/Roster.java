package io.novakms.quorum;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * A membership, as a node read it from the registry.
 *
 * @param members all members, in the order of their wallets
 * @param seenAt the latest block at which the registry is known to have listed exactly these
 */
public record Roster(Set<Wallet> members, ChainPosition seenAt) {
  /** Rejects an empty membership. */
  public Roster {
    Objects.requireNonNull(seenAt, "seenAt");
    if (members.isEmpty()) {
      throw new IllegalArgumentException("a membership must not be empty");
    }
    members = Collections.unmodifiableSet(new TreeSet<>(members));
  }

  /** Returns whether {@code wallets} include more than half of the members. */
  public boolean hasMajorityIn(Set<Wallet> wallets) {
    return members.stream().filter(wallets::contains).count()
        >= new Majority(members.size()).size();
  }

  /** Returns whether {@code other} has the same members, at whatever block. */
  public boolean hasSameMembers(Roster other) {
    return members.equals(other.members);
  }
}
