package io.novakms.wiring.server;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import java.time.Duration;
import java.time.Instant;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * When a member may end by itself. What happens to one member may happen to all of them, and all at
 * once would take the master secret with them.
 */
final class RestartTurn {
  /**
   * How long it is each member's turn. It may end in the first half: so it is back, or known to be
   * away, before the next one may.
   */
  static final Duration TURN = Duration.ofMinutes(2);

  private RestartTurn() {}

  /**
   * Whether it is this member's turn, and so many others stand in for it that writes go on; of two
   * members the other one.
   *
   * @param members as this one knows them; where it is none itself, it has no turn
   * @param standsIn whether a member serves, and has all that this one has
   */
  static boolean isNow(PeerSet members, Predicate<Wallet> standsIn, Instant now) {
    return members.self().isPresent()
        && isTurn(members, members.self().get().instance().wallet(), now)
        && members.byWallet().keySet().stream().filter(standsIn).count() >= needed(members);
  }

  private static boolean isTurn(PeerSet members, Wallet own, Instant now) {
    TreeSet<Wallet> all = new TreeSet<>(members.wallets());
    all.add(own);
    long halves = now.getEpochSecond() / TURN.dividedBy(2).toSeconds();
    return halves % 2 == 0 && halves / 2 % all.size() == all.headSet(own).size();
  }

  private static long needed(PeerSet members) {
    int others = members.byWallet().size() + members.unknown().size();
    int majority = new Majority(others + 1).size();
    return Math.max(1, Math.min(others, majority));
  }
}
