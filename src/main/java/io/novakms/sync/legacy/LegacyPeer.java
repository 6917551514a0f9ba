package io.novakms.sync.legacy;

import io.novakms.model.AppId;
import io.novakms.model.DoublingDelay;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What is known of one legacy peer: when everything that it has is to be taken next, and from where
 * on. Not thread-safe: {@link LegacyPull} guards it.
 */
final class LegacyPeer {
  private static final Duration FIRST_WAIT = Duration.ofSeconds(30);
  private static final Duration SILENCE = Duration.ofSeconds(4);

  /** How many times as long as a pull took there is none, unless somebody waits for one. */
  private static final int REST = 50;

  /** The same for somebody who waits, where the number of its values tells of nothing new. */
  private static final int SHORT_REST = 10;

  private Peer peer;
  private PeerStatus status;
  private PeerStatus probed;
  private boolean wasAway;
  private boolean demanded = true;
  private long startedAt;
  private long restsUntil;
  private long countValidUntil;
  private long periodEnds;
  private int failures;

  // Of the last complete pull: the incarnation of this node; how
  // many values more than this node the peer had; how often it had refused something of this
  // node's; the apps of which this node refused a record.

  private long incarnation;
  private OptionalLong surplus = OptionalLong.empty();
  private OptionalLong lacking = OptionalLong.empty();
  private Set<AppId> refused = Set.of();

  LegacyPeer(long now) {
    startedAt = now;
    restsUntil = now;
    countValidUntil = now;
    periodEnds = now;
  }

  /**
   * Notes that a probe of {@code asked} got the status {@code latest}.
   *
   * @param values how many values this node has
   */
  void probed(Peer asked, PeerStatus latest, long values) {
    peer = asked;
    reported(latest);
    if (latest != probed) {
      // The same once more tells less the older it is: what is here has changed since.
      probed = latest;
      demanded |= !fits(values);
    }
  }

  /** It reported {@code latest} of itself. */
  void reported(PeerStatus latest) {
    status = latest;
    if (!serves()) {
      wasAway = true;
    } else if (wasAway) {
      wasAway = false;
      demand();
    }
  }

  /**
   * This is another incarnation of the node than that in which everything was taken: it is again.
   */
  void lookIn(long current) {
    demanded |= incarnation != current;
  }

  /** It does not answer. */
  void markUnreachable() {
    wasAway = true;
  }

  /** It did not answer when it was asked for what it has: it is left alone for a moment. */
  void backOff(long now) {
    markUnreachable();
    restsUntil = now + SILENCE.toNanos();
  }

  /** Everything is to be taken as soon as it serves. */
  void demand() {
    demanded = true;
    failures = 0;
    restsUntil = startedAt;
  }

  Peer peer() {
    return peer;
  }

  /** Whether it says that it answers other nodes. */
  boolean serves() {
    return status.servesPeers();
  }

  /** Whether everything is to be taken now, though nobody waits for it. */
  boolean isDue(long now) {
    boolean mayAnswer = serves() && !wasAway;
    boolean isNeeded = demanded || now - periodEnds >= 0;
    return mayAnswer && isNeeded && now - restsUntil >= 0;
  }

  /**
   * Whether it is too soon to try again for somebody who waits: it failed twice, so that did not
   * end by itself.
   */
  boolean isHeldOff(long now) {
    return failures > 1 && now - restsUntil < 0;
  }

  /**
   * Whether the number of its values fits what is here: nothing that the peer gained since the last
   * complete pull is missing here.
   *
   * @param values how many values this node has
   */
  boolean fits(long values) {
    OptionalLong keys = status.details().keys();
    return keys.isPresent()
        && surplus.isPresent()
        && keys.getAsLong() - values == surplus.getAsLong();
  }

  /**
   * Whether nothing that the peer has is missing here, as the number of its values tells. It does
   * only where the peer had all that was here: else what it lacks hides what it gained. And not for
   * long: what the peer deleted hides what it took since.
   *
   * @param values how many values this node had then, and has
   * @param refusals how often the peer had refused something of this node's when it had all the
   *     rest; empty where it had not
   */
  boolean lacksNothing(long values, OptionalLong refusals, long now) {
    return now - countValidUntil < 0
        && refusals.isPresent()
        && refusals.equals(lacking)
        && fits(values);
  }

  /** The apps of which this node refused a record when it last took everything. */
  Set<AppId> refused() {
    return refused;
  }

  void started(long now) {
    startedAt = now;
  }

  /**
   * All that the peer had is here, but for records of {@code without}.
   *
   * @param current the incarnation of this node
   * @param values how many values this node has now
   * @param refusals see {@link #lacksNothing}; of the moment before the pull
   * @param interval how long there is none where nothing is missing
   */
  void succeeded(
      long current,
      Set<AppId> without,
      long values,
      OptionalLong refusals,
      Duration interval,
      long now) {

    incarnation = current;
    refused = Set.copyOf(without);
    OptionalLong keys = status.details().keys();
    // It can have more only of what was refused here; else something was deleted meanwhile.
    long most = refused.isEmpty() ? 0 : Long.MAX_VALUE;
    surplus = keys.isPresent() ? OptionalLong.of(Math.min(keys.getAsLong() - values, most)) : keys;
    lacking = refusals;
    wasAway = false;
    countValidUntil = now + SHORT_REST * (now - startedAt);
    if (refused.isEmpty()) {
      failures = 0;
      demanded = false;
      long longest = LegacyPull.PERIOD.toNanos();
      long rest = Math.min(REST * (now - startedAt), longest);
      restsUntil = now + rest;
      periodEnds = now + Math.min(Math.max(rest, interval.toNanos()), longest);
    } else {
      // They are offered again, as it may be this node's clock that refused them.
      failed(now);
    }
  }

  /** Waits twice as long as last time, an hour at most; whether that is the first failure. */
  boolean failed(long now) {
    demanded = true;

    restsUntil = now + new DoublingDelay(FIRST_WAIT, LegacyPull.PERIOD).after(failures).toNanos();
    return failures++ == 0;
  }

  /**
   * As {@link #failed}, where it did not admit this node. That cost it nothing, and ends when it
   * has read the registry, or with a fresh nonce: so the wait does not grow, and holds off nobody.
   */
  boolean forbade(long now) {
    boolean isFirst = failures == 0;
    failures = 0;
    failed(now);
    return isFirst;
  }
}
