package io.novakms.quorum;

import io.novakms.model.Wallet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The memberships that are in force. There is one, except while a change is pending. Logs merge in
 * any order to the same result, so nodes can exchange them without agreeing on anything.
 *
 * @param floor memberships that were last seen before this block are retired
 * @param active the memberships that are not retired, oldest first, each once
 */
public record MembershipLog(ChainPosition floor, List<Roster> active) {
  /** Two forks can show different members at one position; every node orders them alike. */
  private static final Comparator<Roster> ORDER =
      Comparator.comparing(Roster::seenAt).thenComparing(roster -> roster.members().toString());

  /** The log of a node that knows no membership yet. */
  public static final MembershipLog EMPTY = new MembershipLog(ChainPosition.START, List.of());

  /** Drops retired memberships, and keeps the latest sighting of each other one. */
  public MembershipLog {
    Map<Set<Wallet>, Roster> latest = new HashMap<>();
    for (Roster roster : active) {
      if (!roster.seenAt().isBefore(floor)) {
        latest.merge(roster.members(), roster, (a, b) -> a.seenAt().isBefore(b.seenAt()) ? b : a);
      }
    }
    active = latest.values().stream().sorted(ORDER).toList();
  }

  /** Returns what this log and {@code other} know together. */
  public MembershipLog merge(MembershipLog other) {
    List<Roster> both = new ArrayList<>(active);
    both.addAll(other.active);
    return new MembershipLog(floor.isBefore(other.floor) ? other.floor : floor, both);
  }

  /** Returns this log with a further reading of the registry. */
  public MembershipLog with(Roster read) {
    return merge(new MembershipLog(ChainPosition.START, List.of(read)));
  }

  /** Returns this log without the memberships that were last seen before {@code position}. */
  public MembershipLog retiredBefore(ChainPosition position) {
    return merge(new MembershipLog(position, List.of()));
  }

  /** Returns the membership that was seen last; empty if none is known. */
  public Optional<Roster> newest() {
    return active.isEmpty() ? Optional.empty() : Optional.of(active.get(active.size() - 1));
  }

  /** Returns the active memberships other than the newest. */
  public List<Roster> former() {
    return active.subList(0, Math.max(0, active.size() - 1));
  }

  /** Returns whether no change is pending. */
  public boolean isSettled() {
    return active.size() <= 1;
  }

  /** Returns whether {@code roster} is the newest membership, seen after all former ones. */
  public boolean isSupersededBy(Roster roster) {
    return newest().filter(roster::hasSameMembers).isPresent()
        && former().stream().allMatch(old -> old.seenAt().isBefore(roster.seenAt()));
  }

  /** Returns the members of former memberships that the newest one lacks. */
  public Set<Wallet> removed() {
    Set<Wallet> removed = new TreeSet<>();
    former().forEach(old -> removed.addAll(old.members()));
    newest().ifPresent(now -> removed.removeAll(now.members()));
    return removed;
  }
}
