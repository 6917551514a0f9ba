package io.novakms.sync.legacy;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.quorum.Members;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;

/**
 * How far what legacy members hold of an app has been merged here, since one read found no value.
 * They can't be asked for a key, so this takes the place of their answers. Not thread-safe: {@link
 * LegacyMembers#fetch} changes it under the reader's lock.
 */
public final class LegacyHoldings {
  private final AppId app;
  private final List<Peer> toProbe;
  private final Set<Wallet> toPull;
  private final Set<Wallet> probing = new HashSet<>();
  private final Set<Wallet> pulling = new HashSet<>();
  private final Map<Wallet, Coverage> covered = new HashMap<>();

  /**
   * Nothing is merged yet.
   *
   * @param silent the members that gave no status the last time: they may be of either kind by now
   * @param legacy the members that were legacy ones when they last gave a status
   */
  public LegacyHoldings(AppId app, List<Peer> silent, Set<Wallet> legacy) {
    this.app = app;
    this.toProbe = List.copyOf(silent);
    this.toPull = new HashSet<>(legacy);
    silent.forEach(peer -> probing.add(peer.wallet()));
    toPull.removeAll(probing);
    pulling.addAll(toPull);
  }

  /** Whether the kind of a member is still being asked for: no key is absent until then. */
  public boolean isProbing() {
    return !probing.isEmpty();
  }

  /** Whether what a member holds is still being taken. */
  public boolean isPulling() {
    return !pulling.isEmpty();
  }

  /**
   * How many legacy members count as confirming that there is nothing but what is here.
   *
   * @param isLost whether an operator declared of a member that what it held is lost
   * @return empty where one answers and may hold more; one that does not answer only does not count
   */
  public OptionalInt confirming(Members members, Predicate<Wallet> isLost) {
    int confirming = 0;
    for (Wallet member : members.legacy()) {
      if (isLost.test(member) || isMerged(member)) {
        confirming++;
      } else if (covered.get(member) != Coverage.Incomplete.SILENT) {
        return OptionalInt.empty();
      }
    }
    return OptionalInt.of(confirming);
  }

  /** What an app is told of those that may hold more, as a further clause; empty for none. */
  public String describe(Members members) {
    long open = members.legacy().stream().filter(member -> !isMerged(member)).count();
    return open == 0
        ? ""
        : "; " + open + " of the legacy members may hold values that this node lacks";
  }

  private boolean isMerged(Wallet member) {
    return covered.get(member) instanceof Coverage.Complete all && !all.refused().contains(app);
  }

  List<Peer> toProbe() {
    return toProbe;
  }

  Set<Wallet> toPull() {
    return toPull;
  }

  /** It is known what {@code member} is, or that it does not answer. */
  void probed(Wallet member, boolean isLegacy) {
    probing.remove(member);
    if (isLegacy) {
      pulling.add(member);
    }
  }

  /** How far what {@code member} holds is merged here by now. */
  void pulled(Wallet member, Coverage coverage) {
    covered.put(member, coverage);
    pulling.remove(member);
  }
}
