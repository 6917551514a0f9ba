package io.novakms.node;

import io.novakms.diagnostics.LogContext;
import io.novakms.disk.NodeFiles;
import io.novakms.journal.JournalPosition;
import io.novakms.journal.NodeJournal;
import io.novakms.model.Majority;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.node.Membership.Phase;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Probe;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.Members;
import io.novakms.registry.Member;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataStore;
import io.novakms.sync.CaughtUpPoll.Confirmation;
import io.novakms.sync.snapshot.SnapshotPull;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps a node from bringing deleted values back. Members remember a deletion until every member
 * has acknowledged it, and for {@code TOMBSTONE_RETENTION_MS} at least; so they may have forgotten
 * those that this node, or the journal that it finds, never received:
 *
 * <ul>
 *   <li>The registry did not have this node for longer than that. What it has is set aside once
 *       another member serves that does not say that it lacks something.
 *   <li>It starts with a journal that is older than that: the node may have run without it
 *       meanwhile. So it is with one of a former wallet, once this one is registered. The journal
 *       is set aside where so many others report that they hold everything that a majority
 *       acknowledged, unless it reaches the position that each of them remembers for it.
 * </ul>
 *
 * <p>The node begins empty then, and stays closed until it has a snapshot, also over a restart.
 * Where the others can't replace what it has, it keeps that: to lose a value is worse than to have
 * one back.
 *
 * <p>After a shorter absence the node keeps its data, but {@linkplain SnapshotPull#noteAbsence
 * needs a snapshot} too, because the others may have confirmed a lock without it.
 *
 * <p>What was not found out changes nothing: a node was out only where the chain was seen to say so
 * while it listed other members that stayed, or where this node was registered anew since. Where
 * the whole cluster was out, no node has forgotten anything.
 *
 * <p>Not thread-safe: for the tick alone.
 */
public final class StaleData {
  private static final System.Logger LOG = LogContext.logger("io.novakms.node");

  /** The part of the retention that the file may be old, and that is taken off to be safe. */
  private static final int MARGIN = 8;

  private final Parts parts;
  private final boolean isReplaceable;
  private final Duration retention;
  private final InstantSource clock;
  private final Optional<Membership.Store> kept;
  private final long startedMs;
  private Membership last;
  private boolean hasOldJournal;
  private boolean hasLeft;
  private boolean hasReturned;
  private boolean hasServed;
  private boolean isAbsenceNoted;

  /** The check of an old journal; null unless one has begun and awaits its decision. */
  private CompletableFuture<Boolean> isLatest;

  /**
   * What the decision is about.
   *
   * @param store what the node has
   * @param journal the same on its disk
   * @param pull gets the data of the others
   * @param catchUp knows of which members an operator said that what they held is lost
   * @param probes the last status of a peer; empty where none came yet
   * @param confirmations asks the given peers to confirm, in sealed responses, that they have
   *     caught up
   */
  public record Parts(
      DataStore store,
      Optional<NodeJournal> journal,
      SnapshotPull pull,
      CatchUp catchUp,
      Function<Wallet, Optional<Probe>> probes,
      BiFunction<VerifiedSecret, List<Peer>, List<Confirmation>> confirmations) {}

  /**
   * What is known of the node's membership before its first tick.
   *
   * @param concern {@code KMS_WRITE_CONCERN}: below a majority, a journal may be all that has an
   *     answered write, and is never set aside for its age
   * @param retention {@code TOMBSTONE_RETENTION_MS}
   * @param clock one that does not jump ahead
   * @param files keep it over a restart
   */
  public StaleData(
      Parts parts, WriteConcern concern, Duration retention, InstantSource clock, NodeFiles files) {
    this.parts = parts;
    this.isReplaceable = concern.compareTo(WriteConcern.MAJORITY) >= 0;
    this.retention = retention;
    this.clock = clock;
    this.startedMs = clock.millis();
    this.kept =
        files
            .newDirectoryLane("membership")
            .map(
                lane ->
                    new Membership.Store(
                        lane, () -> parts.catchUp().own().member(), retention.dividedBy(MARGIN)));
  }

  /** A tick verified everything, and data of the others is here. */
  public void member(PeerSet members) {
    boolean hasOthersData = hasReturned || last() != null && last.isEmptied();
    boolean isCurrent = hasOthersData || members.isAlone() || reported(members).anyServes();
    hasLeft = false;
    hasReturned = false;
    hasOldJournal = false;
    hasServed = true;
    isAbsenceNoted = false;
    long registration = members.self().map(StaleData::registeredAtMs).orElse(Membership.UNKNOWN);
    if (isCurrent || last == null) {
      become(new Membership(clock.millis(), Phase.MEMBER, clock.millis(), false, registration));
    } else {
      last = last.withRegistration(registration);
      stay();
    }
  }

  /** A tick found that the registry does not have this node. */
  public void removed(PeerSet others) {
    Membership before = last();
    if (before == null || hasNewWallet()) {
      return;
    }
    if (hasReturned) {
      // What was decided then does not count for this absence.
      hasReturned = false;
      hasLeft = false;
    }
    if (before.phase() == Phase.MEMBER) {
      boolean goesOn = goesOnWithout(others, before.lastMs());
      Phase phase = goesOn ? Phase.REMOVED : Phase.ALL_REMOVED;
      become(
          new Membership(
              before.lastMs(), phase, before.usedMs(), before.isEmptied(), before.registration()));
    }
    if (!others.isAlone()) {
      noteAbsence();
    }
    if (wasOut(others) && !hasLeft) {
      hasLeft = true;
      LOG.log(
          Level.WARNING,
          "out of the registry since {0}: other members may forget deletions that this"
              + " node never received; its data is set aside",
          since());
      leave();
    }
  }

  /**
   * This node is a member, and its secret is verified: sets aside what is stale.
   *
   * @return why it can't go on; empty where it can
   */
  public Optional<NotReady> missing(VerifiedSecret secret, PeerSet members) {
    if (!isAbsenceNoted && wasAbsent(members)) {
      noteAbsence();
    }
    if (hasReturned) {
      return Optional.empty();
    }
    if (wasOut(members)) {
      return afterAbsence(secret, members);
    }
    hasOldJournal |= hasNewWallet() && isLong(last.usedMs(), clock.millis());
    if (isReplaceable && hasOldJournal) {
      return withOldJournal(secret, members);
    }
    if (hasOldJournal) {
      parts.pull().keepsStaleData();
    }
    stay();
    return Optional.empty();
  }

  private Optional<NotReady> afterAbsence(VerifiedSecret secret, PeerSet members) {
    String since = "out of the registry since " + since();
    PeerReports others = reported(members);
    if (members.isAlone() || parts.catchUp().isLost(members.wallets())) {
      parts.pull().waiveAbsence();
      return keep(since + "; this node keeps its data, because no other member has any");
    }
    if (!others.areAsked()) {
      return awaiting(since + ": this node first asks whether the other members have caught up");
    }
    List<Peer> complete = others.servingAll();
    if (!complete.isEmpty()) {
      return unconfirmed(secret, complete, 1, since).or(() -> beginEmpty(secret, since));
    }
    return others.anyServes()
        ? keep(since + "; this node keeps its data, because no other member has caught up")
        : awaiting(since + ": this node needs the data of another member, but none serves yet");
  }

  private Optional<NotReady> withOldJournal(VerifiedSecret secret, PeerSet members) {
    String age = "the journal was last used at " + Instant.ofEpochMilli(last.usedMs());
    if (isLatest != null) {
      return afterScan(secret, age);
    }
    PeerReports others = reported(members);
    if (!others.areAsked()) {
      return awaiting(age + ": this node first asks whether the other members have caught up");
    }
    if (!areEnoughCaughtUp(others)) {
      return keep(age + "; it is read anyway, because too few other members have caught up");
    }
    List<Confirmation> confirmed = parts.confirmations().apply(secret, others.caughtUp(askable()));
    if (confirmed.size() < needed(askable())) {
      return awaitingConfirmations(age);
    }
    List<JournalPosition> heard = confirmed.stream().flatMap(one -> one.heard().stream()).toList();
    if (parts.journal().isEmpty() || heard.size() < confirmed.size()) {
      return beginEmpty(secret, age);
    }
    isLatest = parts.journal().get().reaches(secret.secret(), heard);
    return afterScan(secret, age);
  }

  /** The confirmations from before the scan decide, even if their members have gone since. */
  private Optional<NotReady> afterScan(VerifiedSecret secret, String age) {
    if (!isLatest.isDone()) {
      return Optional.of(new NotReady(Reason.JOURNAL_LOADING, age + ": this node checks it"));
    }
    boolean isKept = isLatest.getNow(false);
    isLatest = null;
    return isKept
        ? keep(age + "; it is read, because it has all that this node has acknowledged")
        : beginEmpty(secret, age);
  }

  /**
   * Returns why the other members cannot replace an unread journal of an older generation; empty if
   * enough of them report that they have caught up.
   */
  Optional<NotReady> withUnreadJournal(VerifiedSecret secret, PeerSet members) {
    String unread = "this node's journal was not rewritten after a rotation of the master secret";
    PeerReports others = reported(members);
    if (!others.areAsked()) {
      return awaiting(unread + ": this node first asks whether the other members have caught up");
    }
    if (areEnoughCaughtUp(others)) {
      return unconfirmed(secret, others, unread);
    }
    return Optional.of(
        new NotReady(
            Reason.JOURNAL_NEEDS_CONSENT,
            unread
                + ", and too few other members have caught up to replace it. Anyone with an older"
                + " generation could have forged it. Start the other members, or, if you trust this"
                + " node's disk, run 'nova-kms node read-older-journal'"));
  }

  /** Returns the members whose status suggests that they could replace a damaged journal. */
  List<Peer> possibleSources(PeerSet members) {
    PeerReports others = reported(members);
    return Stream.concat(others.caughtUp(askable()).stream(), others.serving(askable()).stream())
        .distinct()
        .toList();
  }

  /**
   * Returns whether {@code sources}, if they are whole, hold every acknowledged write between them.
   * Below a write concern of a majority, they never do.
   */
  boolean canReplaceJournal(Set<Wallet> sources) {
    // A former member may have been the only other holder of a write.
    return isReplaceable
        && !sources.isEmpty()
        && sources.size() >= needed(askable())
        && parts.catchUp().wouldRepay(sources);
  }

  /** Returns whether a member that does not serve now could help to replace the journal. */
  boolean awaitsMembers(PeerSet members) {
    return isReplaceable && reported(members).isAnyAbsent();
  }

  /** Returns whether each other member has been asked for its status. */
  boolean hasAsked(PeerSet members) {
    return reported(members).areAsked();
  }

  private boolean areEnoughCaughtUp(PeerReports others) {
    Set<Wallet> askable = askable();
    return others.caughtUp(askable).size() >= needed(askable);
  }

  private Set<Wallet> askable() {
    return parts.catchUp().members().map(Members::askable).orElse(Set.of());
  }

  private static int needed(Set<Wallet> askable) {
    return new Majority(askable.size() + 1).recovery();
  }

  private Optional<NotReady> unconfirmed(VerifiedSecret secret, PeerReports others, String why) {
    Set<Wallet> askable = askable();
    return unconfirmed(secret, others.caughtUp(askable), needed(askable), why);
  }

  /** A front can forge a status, so no data is set aside before sealed responses confirm it. */
  private Optional<NotReady> unconfirmed(
      VerifiedSecret secret, List<Peer> claimants, int needed, String why) {
    return parts.confirmations().apply(secret, claimants).size() >= needed
        ? Optional.empty()
        : awaitingConfirmations(why);
  }

  private static Optional<NotReady> awaitingConfirmations(String why) {
    return awaiting(
        why + ": this node waits for the other members to confirm that they have caught up");
  }

  private Optional<NotReady> beginEmpty(VerifiedSecret secret, String why) {
    // Who has nothing has nothing that is stale.
    Membership emptied = member(clock.millis(), true);
    if (!kept.map(file -> file.write(emptied)).orElse(true)) {
      return awaiting(why + ": this node starts empty as soon as KMS_DATA_DIR is writable");
    }
    become(emptied);
    hasReturned = true;
    leave();
    secret.secret().earlierHashes().forEach(parts.store()::discard);
    parts.store().discard(secret.hash());
    parts.journal().ifPresent(journal -> journal.setAside(secret.hash()));
    LOG.log(
        Level.WARNING,
        "{0}: this node begins empty, as others may have forgotten deletions that it never"
            + " received. A journal is set aside in KMS_DATA_DIR",
        why);
    return Optional.empty();
  }

  private Optional<NotReady> keep(String why) {
    parts.pull().keepsStaleData();
    hasReturned = true;
    LOG.log(Level.WARNING, why);
    return Optional.empty();
  }

  private static Optional<NotReady> awaiting(String why) {
    return Optional.of(new NotReady(Reason.AWAITING_SNAPSHOT, why));
  }

  private PeerReports reported(PeerSet members) {
    return new PeerReports(members, parts.probes());
  }

  private void leave() {
    parts.pull().leave();
    parts.store().setAside();
  }

  /** Returns whether the others went on without this node, for however short a time. */
  private boolean wasAbsent(PeerSet members) {
    Membership now = last();
    if (now == null || hasNewWallet()) {
      return false;
    }
    long registration = members.self().map(StaleData::registeredAtMs).orElse(now.registration());
    boolean isRegisteredAnew =
        now.registration() != Membership.UNKNOWN && registration != now.registration();
    return now.phase() == Phase.REMOVED
        || now.registration() == Membership.INTERRUPTED
        || isRegisteredAnew && goesOnWithout(members, now.lastMs());
  }

  private void noteAbsence() {
    isAbsenceNoted = true;
    parts.pull().noteAbsence();
    become(last.withRegistration(Membership.INTERRUPTED));
  }

  /** Whether the registry did not have this node for so long that others may have forgotten. */
  private boolean wasOut(PeerSet members) {
    Membership now = last();
    if (now == null || hasNewWallet()) {
      return false;
    }
    if (now.phase() == Phase.REMOVED) {
      return isLong(now.lastMs(), clock.millis());
    }
    return now.phase() == Phase.MEMBER
        && goesOnWithout(members, now.lastMs())
        && members.self().filter(self -> isLong(now.lastMs(), registeredAtMs(self))).isPresent();
  }

  /**
   * Whether this node was no member yet, and its data is of one with another wallet: as after each
   * start in an enclave. That the registry does not have it says nothing of what others did, who
   * may all have been lost with it; so only the age of the data counts.
   */
  private boolean hasNewWallet() {
    return kept.filter(Membership.Store::isOfOtherWallet).isPresent();
  }

  private boolean isLong(long fromMs, long toMs) {
    return toMs - fromMs > retention.toMillis() / MARGIN * (MARGIN - 1);
  }

  private Instant since() {
    return Instant.ofEpochMilli(last.lastMs());
  }

  /** Whether a member is listed that was one at {@code atMs}. */
  private static boolean goesOnWithout(PeerSet others, long atMs) {
    return others.peers().stream().map(Peer::member).anyMatch(one -> registeredAtMs(one) <= atMs);
  }

  private static long registeredAtMs(Member member) {
    return member.instance().registeredAt().toEpochMilli();
  }

  private Membership last() {
    // A volume may be mounted late, but an open gate must not depend on the disk.
    if (last == null && !hasServed) {
      last = kept.flatMap(Membership.Store::read).orElse(null);
      hasOldJournal = last != null && isLong(last.usedMs(), startedMs);
      // The file is about to get this node's wallet, before the journal is read.
      kept.flatMap(Membership.Store::formerWriter)
          .ifPresent(wallet -> parts.journal().ifPresent(journal -> journal.wasLastUsedBy(wallet)));
    }
    return last;
  }

  /**
   * This node is a member, and uses what it has; others wait for it from now on. It may not have
   * reached any of them. Where all were out, none has forgotten anything.
   */
  private void stay() {
    Membership before = last();
    if (before != null) {
      boolean isNew = before.phase() == Phase.ALL_REMOVED || hasNewWallet();
      long lastMs = isNew ? clock.millis() : before.lastMs();
      become(member(lastMs, before.isEmptied()));
    }
  }

  private Membership member(long lastMs, boolean isEmptied) {
    return new Membership(lastMs, Phase.MEMBER, clock.millis(), isEmptied, last.registration());
  }

  private void become(Membership now) {
    last = now;
    parts.pull().relyOnOthers(now.isEmptied());
    kept.ifPresent(file -> file.update(now));
  }
}
