package io.novakms.quorum;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Whether this node has caught up: whether it knows everything that a majority can have
 * acknowledged. An incarnation begins without that. It has caught up once it has merged the
 * snapshots of enough members that have caught up themselves ({@link Majority#recovery}), or once
 * every other member is accounted for: its snapshot was merged, whether it has caught up or not, or
 * an operator declared that what it held is lost. Not thread-safe.
 */
public final class MemoryRecovery {
  private final Map<Wallet, IncarnationView> caughtUp = new HashMap<>();
  private final Map<Wallet, IncarnationView> merged = new HashMap<>();
  private final Set<Wallet> lost = new HashSet<>();

  /**
   * The whole snapshot of a member was merged.
   *
   * @param view when it began to give the snapshot
   * @param isCaughtUp whether it had caught up by then
   */
  public void merged(IncarnationView view, boolean isCaughtUp) {
    merged.put(view.member(), view);
    if (isCaughtUp) {
      caughtUp.put(view.member(), view);
    } else {
      caughtUp.remove(view.member());
    }
  }

  /** An operator says that what {@code member} held, and no other member holds, is lost. */
  public void lost(Wallet member) {
    lost.add(member);
  }

  /**
   * The members that this node waits for: empty where it has caught up, and else each that is not
   * accounted for.
   *
   * @param self this node, in its incarnation, with the incarnations that it knows of
   * @param others the other members that can be asked
   */
  public Set<Wallet> waitingFor(IncarnationView self, Collection<Wallet> others) {
    if (hasEnoughCaughtUp(self, others)) {
      return Set.of();
    }
    Set<Wallet> waiting = new HashSet<>(others);
    waiting.removeAll(counted(self, merged, others));
    waiting.removeAll(lost);
    return waiting;
  }

  /** Returns whether enough of {@code others} had caught up when their data was merged. */
  private boolean hasEnoughCaughtUp(IncarnationView self, Collection<Wallet> others) {
    return counted(self, caughtUp, others).size() >= new Majority(others.size() + 1).recovery();
  }

  /**
   * Returns the members that this node also waits for while a membership change is pending. It may
   * have acknowledged something in each membership that it votes in, so it recovers in each.
   */
  public Set<Wallet> waitingInChange(IncarnationView self, Memberships memberships) {
    Set<Wallet> waiting = new HashSet<>();
    for (Roster roster : memberships.pendingWith(self.member())) {
      Set<Wallet> others = new HashSet<>(roster.members());
      others.remove(self.member());
      waiting.addAll(waitingFor(self, others));
    }
    waiting.removeAll(memberships.departed());
    return waiting;
  }

  /** Returns the members whose data was merged, and that are not known to have restarted since. */
  public Set<Wallet> mergedMembers(IncarnationView self) {
    return counted(self, merged, merged.keySet());
  }

  /** Returns those of {@link #mergedMembers} that had caught up. */
  Set<Wallet> caughtUpMembers(IncarnationView self) {
    return counted(self, caughtUp, caughtUp.keySet());
  }

  private static Set<Wallet> counted(
      IncarnationView self, Map<Wallet, IncarnationView> views, Collection<Wallet> others) {
    List<IncarnationView> all = new ArrayList<>();
    all.add(self);
    others.stream().filter(views::containsKey).map(views::get).forEach(all::add);
    Set<Wallet> counted = new HashSet<>(CrashConsistentQuorum.members(all));
    counted.remove(self.member());
    return counted;
  }
}
