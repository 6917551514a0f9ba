package io.novakms.quorum;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which members count together, as holders of a write or as confirming that a key has no value: no
 * statement counts that was made in an incarnation which another of them knows to be over. Without
 * that rule a member which acknowledged a record, lost its memory, and recovered from members that
 * had not received the record yet would be counted twice. A legacy member reports no incarnation:
 * its statements count as they come.
 *
 * <p>Source: Michael, Ports, Sharma, Szekeres, "Recovering Shared Objects Without Stable Storage",
 * DISC 2017.
 */
public final class CrashConsistentQuorum {
  private CrashConsistentQuorum() {}

  /**
   * The members that hold a write. Empty where this node itself is known to have lost its memory
   * since: it could not answer for what it wrote.
   *
   * @param self this node, which holds it
   * @param acknowledged one statement of each other member that stored it
   */
  public static Set<Wallet> holders(
      IncarnationView self, Collection<IncarnationView> acknowledged) {
    List<IncarnationView> all = new ArrayList<>(acknowledged);
    all.add(self);
    Set<Wallet> counted = members(all);
    return counted.contains(self.member()) ? counted : Set.of();
  }

  /**
   * Whether it is known that a key has no value: a majority of the members that can be asked
   * confirm it. What a member that can't be asked holds may have been merged here instead: it
   * counts as one that has caught up, and a majority of all members is needed, too.
   *
   * @param answers of the members that have caught up and have no value, this node included
   * @param askable how many members can be asked, this node included
   * @param merged how many members that can't be asked hold nothing that is not merged here
   * @param all how many members there are, this node included
   */
  public static boolean isAbsent(
      Collection<IncarnationView> answers, Majority askable, int merged, Majority all) {
    int catchUp = members(answers).size();
    return catchUp >= askable.size() && catchUp + merged >= all.size();
  }

  /**
   * The members whose statements count.
   *
   * @param statements one of each member at most
   */
  public static Set<Wallet> members(Collection<IncarnationView> statements) {
    Incarnations known =
        statements.stream()
            .map(IncarnationView::known)
            .reduce(Incarnations.NONE, Incarnations::join);
    return statements.stream()
        // A legacy node has incarnation 0, also where a current one had its wallet before.
        .filter(view -> view.incarnation() == 0 || !known.isOver(view.member(), view.incarnation()))
        .map(IncarnationView::member)
        .collect(Collectors.toUnmodifiableSet());
  }
}
