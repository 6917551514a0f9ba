package io.novakms.trust;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides whether some members together hold every acknowledged write. A majority acknowledged each
 * write, so every majority must contain a source, unless an operator has given up all of it.
 *
 * @param memberships the settled membership, and those of a pending change
 * @param sources the members without debt whose data the node has
 * @param gone the members that were removed from the registry or declared lost
 */
public record Coverage(List<Set<Wallet>> memberships, Set<Wallet> sources, Set<Wallet> gone) {
  /** Copies the collections. */
  public Coverage {
    memberships = memberships.stream().map(Set::copyOf).toList();
    sources = Set.copyOf(sources);
    gone = Set.copyOf(gone);
  }

  /** Returns the remaining members of the majorities without a source; none if all are covered. */
  public Set<Wallet> awaited() {
    Set<Wallet> awaited = new HashSet<>();
    for (Set<Wallet> members : memberships) {
      List<Wallet> others = members.stream().filter(one -> !sources.contains(one)).toList();
      if (others.size() >= new Majority(members.size()).size()) {
        awaited.addAll(others);
      }
    }
    awaited.removeAll(gone);
    return awaited;
  }
}
