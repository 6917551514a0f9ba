package io.novakms.sync.process;

import io.novakms.model.Majority;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.peer.ProcessProbe.Sighting;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Whether this node's registered URL leads to this process. The node's own probe decides if it
 * finds a process, unless so many members find another one that this one can reach no majority.
 * Many nodes can't reach their own public address, so otherwise the members' verdicts do.
 * Thread-safe.
 */
final class OwnUrl {
  /** A server may still be starting, so a URL counts as wrong only after this time. */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /**
   * A tick sees the results of the one before it, so the third is the first with a second opinion.
   */
  private static final int MIN_DOUBTS = 3;

  private static final Duration VERDICT_LIFETIME = Duration.ofMinutes(5);

  private static final Sighting UNTRIED = Sighting.silence("this node has not tried it");

  private final String id;
  private final Ticker ticker;

  // Guarded by the lock of this object.
  private final Map<Wallet, Heard> verdicts = new HashMap<>();
  private Sighting seen = UNTRIED;
  private int blockingMembers = Integer.MAX_VALUE;
  private long doubts;
  private long doubtSince;

  private record Heard(Verdict verdict, long at) {}

  /** Where the URL leads. */
  enum Target {
    THIS_PROCESS,
    ANOTHER_PROCESS,
    /** Something else answers there, or no member reaches it. */
    NOWHERE,
    UNKNOWN
  }

  OwnUrl(String id, Ticker ticker) {
    this.id = id;
    this.ticker = ticker;
  }

  /** Forgets everything, because another URL is registered now. */
  synchronized void reset() {
    seen = UNTRIED;
    verdicts.clear();
    doubts = 0;
  }

  synchronized void sighted(Sighting sighting) {
    seen = sighting;
  }

  synchronized void heard(Wallet member, Verdict verdict) {
    verdicts.put(member, new Heard(verdict, ticker.nanos()));
  }

  /** Drops the verdicts that are old, or come from former members. */
  synchronized void retain(PeerSet members) {
    blockingMembers = new Majority(1 + members.wallets().size()).recovery();
    long now = ticker.nanos();
    verdicts.keySet().removeIf(member -> !members.mayBePeer(member));
    verdicts.values().removeIf(heard -> now - heard.at() > VERDICT_LIFETIME.toNanos());
  }

  synchronized Target target() {
    if (seen.process().isPresent()) {
      // A hosts file can lead a copy to itself.
      return seen.shows(id) && !isOutvoted() ? Target.THIS_PROCESS : Target.ANOTHER_PROCESS;
    }
    if (says(Verdict.REACHED)) {
      return Target.THIS_PROCESS;
    }
    if (says(Verdict.DUPLICATE)) {
      return Target.ANOTHER_PROCESS;
    }
    return seen.isAnswered() || !verdicts.isEmpty() ? Target.NOWHERE : Target.UNKNOWN;
  }

  /**
   * Returns whether this node's own probe got a response that was not from a process of its wallet.
   */
  synchronized boolean seesSomethingElse() {
    return seen.isAnswered() && seen.process().isEmpty();
  }

  private boolean isOutvoted() {
    return verdicts.values().stream().filter(heard -> heard.verdict() == Verdict.DUPLICATE).count()
        >= blockingMembers;
  }

  /** Returns whether the latest verdict of some member is {@code verdict}. */
  synchronized boolean says(Verdict verdict) {
    return verdicts.values().stream().anyMatch(heard -> heard.verdict() == verdict);
  }

  /** Returns why the URL is wrong, once every tick for half a minute has found that. */
  synchronized Optional<String> lastingFault() {
    doubtSince = doubts > 0 ? doubtSince : ticker.nanos();
    doubts = target() == Target.NOWHERE ? doubts + 1 : 0;
    if (doubts < MIN_DOUBTS || ticker.nanos() - doubtSince < PATIENCE.toNanos()) {
      return Optional.empty();
    }
    return Optional.of(seen.isAnswered() ? seen.detail() : "no other member reaches it there");
  }
}
