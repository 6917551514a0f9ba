package io.novakms.sync.claim;

import io.novakms.diagnostics.LogContext;
import io.novakms.journal.ClaimEntry;
import io.novakms.journal.ClaimLog;
import io.novakms.journal.LoadedClaims;
import io.novakms.message.KeyIds;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.Roster;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.claim.ClaimMemory.Kept;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Lets a member's claims outlast its process (docs/design/replication.md). It restores them from
 * the first journal, and copies them into every other one.
 *
 * <p>A journal whose last {@link Standing} names an incarnation has every promise, proposal and id
 * that the member has answered with. Thread-safe; waits for nothing.
 */
final class ClaimJournal implements ClaimLog.Keeper {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  // The copy waits for the disk after this much, so that the journal has room for other writes.
  private static final int STEP_KEYS = 1024;
  private static final long STEP_BYTES = 1 << 20;

  private final Executor executor;
  private final ClaimMember member;
  private final Predicate<Boolean> mayWrite;

  // Guarded by the lock of this object.
  private ClaimLog lastOpened;
  private Optional<Copy> copy = Optional.empty();
  private Roster newest;

  /**
   * What a restart needs beside the entries of the keys.
   *
   * @param incarnation that of the records, which a process must continue to rely on the entries; 0
   *     if the member may have forgotten a claim
   * @param sinceMs see {@link WriteTraces#memorySinceMs}
   * @param membership where the newest known membership was seen
   * @param known the incarnations of the members' claims, this member's included
   */
  record Standing(long incarnation, long sinceMs, ChainPosition membership, Incarnations known) {
    static final Standing INCOMPLETE = new Standing(0, 0, ChainPosition.START, Incarnations.NONE);
  }

  /** The claims in one journal, since they were begun or restored there. */
  private static final class Copy {
    final ClaimLog log;
    boolean isFilled;
    Standing standing;
    CompletableFuture<Void> durable = ClaimWriter.DONE;

    Copy(ClaimLog log, Standing standing, boolean isFilled) {
      this.log = log;
      this.standing = standing;
      this.isFilled = isFilled;
    }
  }

  /**
   * Creates the link between a member's claims and its journals.
   *
   * @param mayWrite tells whether claim entries may be written, given whether the journal has some
   */
  ClaimJournal(Executor executor, ClaimMember member, Predicate<Boolean> mayWrite) {
    this.executor = executor;
    this.member = member;
    this.mayWrite = mayWrite;
  }

  /**
   * Takes back the entries of a journal that has been opened, and brings it up to date.
   *
   * @return completes once the journal has this member's present standing, or none
   * @throws KmsException if the journal is not open, or does not take an entry
   */
  synchronized CompletableFuture<Void> keep(VerifiedSecret secret) {
    RecordsUnderSecret stored = member.current(secret);
    ClaimLog log = member.memory.writer.log();
    if (log != lastOpened && log.isFollowing()) {
      // A healed journal has taken the entries over.
      copy =
          copy.filter(failed -> failed.isFilled)
              .map(failed -> new Copy(log, failed.standing, true));
    } else if (log != lastOpened) {
      restore(log, stored, lastOpened == null);
    }
    lastOpened = log;
    copy = copy.filter(open -> open.log == log && log.isFollowing());
    if (mayWrite.test(log.loaded().hadAny()) && copy.isEmpty()) {
      log.begin(this);
      copy = Optional.of(new Copy(log, Standing.INCOMPLETE, false));
      fill(copy.get(), Optional.empty());
    }
    copy.filter(open -> open.isFilled).ifPresent(this::writeStanding);
    return copy.map(open -> open.durable).orElse(ClaimWriter.DONE);
  }

  /** As {@link #keep}, for upkeep that the next tick repeats if it fails. */
  void tryToKeep(VerifiedSecret secret) {
    try {
      keep(secret);
    } catch (KmsException e) {
      LOG.log(Level.DEBUG, "the journal can't take the claims now: {0}", e.getMessage());
    }
  }

  /** Entries that may be incomplete still count as copies, like those of another member. */
  private void restore(ClaimLog log, RecordsUnderSecret stored, boolean isFirst) {
    LoadedClaims loaded = log.loaded();
    Standing former = loaded.standing().map(ClaimCodec::readStanding).orElse(Standing.INCOMPLETE);
    boolean isComplete = isFirst && former.incarnation() == member.records.incarnation();
    for (ClaimEntry entry : loaded.entries()) {
      RecordKey key = new RecordKey(entry.app(), entry.key());
      if (entry.kind() == ClaimEntry.Kind.IDS) {
        member.traces.restore(key, ClaimCodec.readIds(entry));
      } else {
        member.memory.restore(
            key, kept -> isComplete ? ClaimCodec.applied(entry, kept) : copied(entry, kept));
        member.memory.settle(key, stored.record(key.app(), key.key()));
      }
    }
    member.incarnations.learn(
        new IncarnationView(member.incarnations.own().member(), 0, former.known()));
    if (isComplete) {
      member.traces.inherit(former.sinceMs());
      log.resume(this);
      member.recovery.restored(former.incarnation(), former.membership());
      copy = Optional.of(new Copy(log, former, true));
    }
  }

  private static Kept copied(ClaimEntry entry, Kept kept) {
    Kept journaled = ClaimCodec.applied(entry, Kept.NOTHING);
    return kept.merged(journaled.promised().timeMs(), journaled.accepted());
  }

  /** Copies the keys after {@code last}. The changes of all keys are already being journaled. */
  private synchronized void fill(Copy open, Optional<RecordKey> last) {
    if (!copy.equals(Optional.of(open))) {
      return;
    }
    // If an entry is refused, the next call of keep begins again.
    copy = Optional.empty();
    List<Map.Entry<RecordKey, Kept>> step =
        open.log.isFollowing() ? member.memory.after(last, STEP_KEYS) : List.of();
    long bytes = 0;
    int keys = 0;
    for (; keys < step.size() && bytes < STEP_BYTES; keys++) {
      RecordKey key = step.get(keys).getKey();
      describe(key.app(), key.key(), entry -> member.memory.writer.write(() -> entry));
      bytes += step.get(keys).getValue().bytes(key);
    }
    CompletableFuture<Void> written = member.memory.writer.durable();
    copy = Optional.of(open);
    open.isFilled = keys == step.size() && keys < STEP_KEYS;
    if (open.isFilled) {
      writeStanding(open);
    } else {
      Optional<RecordKey> next = Optional.of(step.get(keys - 1).getKey());
      written.whenCompleteAsync((_, _) -> fill(open, next), executor);
    }
  }

  private void writeStanding(Copy open) {
    Standing now = standing(open.standing.membership());
    if (!now.equals(open.standing)) {
      open.durable = open.log.append(() -> ClaimCodec.standing(now)).orElse(ClaimWriter.DONE);
      open.standing = now;
    }
  }

  private Standing standing(ChainPosition journaled) {
    // First, because restored claims count only until this incarnation ends.
    long incarnation = member.records.incarnation();
    if (!member.recovery.outlastsRestart()) {
      return Standing.INCOMPLETE;
    }
    // A membership is seen again at every tick, which must not cause a write.
    Optional<Roster> latest = member.records.memberships().log().newest();
    if (latest.isPresent() && (newest == null || !newest.hasSameMembers(latest.get()))) {
      newest = latest.get();
    }
    ChainPosition membership =
        newest == null || newest.seenAt().isBefore(journaled) ? journaled : newest.seenAt();
    return new Standing(
        incarnation, member.traces.memorySinceMs(), membership, member.incarnations.own().known());
  }

  @Override
  public void describe(AppId app, String key, Consumer<ClaimEntry> to) {
    RecordKey recordKey = new RecordKey(app, key);
    member.memory.whileUnchanged(
        recordKey,
        kept -> {
          to.accept(ClaimCodec.promised(recordKey, kept));
          if (!kept.accepted().equals(Proposal.NONE)) {
            to.accept(ClaimCodec.accepted(recordKey, kept));
          }
          KeyIds ids = member.traces.ids.of(recordKey);
          if (!ids.equals(KeyIds.NONE)) {
            to.accept(ClaimCodec.ids(recordKey, ids));
          }
        });
  }

  @Override
  public void describeAll(Consumer<ClaimEntry> to) {
    member.memory.all().forEach(kept -> describe(kept.getKey().app(), kept.getKey().key(), to));
  }

  @Override
  public long bytes() {
    return member.memory.bytes();
  }
}
