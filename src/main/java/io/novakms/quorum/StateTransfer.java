package io.novakms.quorum;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.trust.Coverage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whether this node has copied enough from former memberships to be prepared for a new one
 * (see {@link Memberships}). Not thread-safe.
 */
public final class StateTransfer {
  private final Map<Wallet, MemoryState> copied = new HashMap<>();
  private final Set<Wallet> tried = new HashSet<>();

  /** Notes that the records and claims of a member were copied after it knew the new membership. */
  public void copied(MemoryState source) {
    copied.put(source.view().member(), source);
    tried.add(source.view().member());
  }

  /** Notes that a copy from {@code member} failed. */
  public void failed(Wallet member) {
    tried.add(member);
  }

  /** Returns whether a further copy from {@code member} would add nothing. */
  public boolean hasAllOf(Wallet member, MemoryState self) {
    return caughtUp(self).contains(member);
  }

  /**
   * Returns the members that this node still waits for; none if it is prepared.
   *
   * @param self the memory of this node
   * @param gone the members that can no longer serve, or that an operator declared lost
   */
  public Set<Wallet> awaited(List<Roster> former, MemoryState self, Set<Wallet> gone) {
    Set<Wallet> awaited = new TreeSet<>();
    former.forEach(roster -> awaited.addAll(awaited(roster, self, gone)));
    Set<Wallet> sources = new HashSet<>(current(self));
    sources.removeIf(member -> copied.getOrDefault(member, self).isInDebt());
    if (awaited.isEmpty()) {
      awaited.addAll(
          new Coverage(former.stream().map(Roster::members).toList(), sources, gone).awaited());
    }
    return awaited;
  }

  private Set<Wallet> awaited(Roster roster, MemoryState self, Set<Wallet> gone) {
    Set<Wallet> sources = new HashSet<>(roster.members());
    sources.retainAll(caughtUp(self));
    if (roster.hasMajorityIn(sources)) {
      return Set.of();
    }
    Set<Wallet> remaining = new HashSet<>(roster.members());
    remaining.removeAll(gone);
    sources.retainAll(remaining);
    boolean isEnough = !remaining.isEmpty() && sources.size() >= needed(roster, remaining);
    remaining.removeAll(isEnough ? tried : current(self));
    remaining.remove(self.view().member());
    return remaining;
  }

  /**
   * A majority of the remaining members makes two transfers meet. The recovery size makes this one
   * meet every write of the whole membership.
   */
  private static int needed(Roster roster, Set<Wallet> remaining) {
    return Math.max(
        new Majority(remaining.size()).size(), new Majority(roster.members().size()).recovery());
  }

  private Set<Wallet> caughtUp(MemoryState self) {
    Set<Wallet> caughtUp = new HashSet<>(current(self));
    caughtUp.removeIf(member -> !copied.getOrDefault(member, self).isCaughtUp());
    return caughtUp;
  }

  /** Returns this node and the sources, except those known to have restarted since the copy. */
  private Set<Wallet> current(MemoryState self) {
    List<IncarnationView> views = new ArrayList<>(List.of(self.view()));
    copied.values().forEach(source -> views.add(source.view()));
    return CrashConsistentQuorum.members(views);
  }
}
