package io.novakms.journal;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.Wallet;
import io.novakms.store.DataRecord;
import io.novakms.store.Merge;
import io.novakms.store.RecordsUnderSecret;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The journals that nodes with other wallets wrote to this directory under the same master secret:
 * those of this node before its TEE made new keys, as it does at each start in an enclave. Their
 * records are read like its own. Their incarnations are not: they say nothing of whether this node
 * has caught up.
 *
 * <p>A journal goes once its records are in the present one, and its wallet has been no member for
 * two minutes: another node that shares the directory may be alive. Nothing is ever written to one.
 *
 * <p>One that is so old that members may have forgotten deletions that it never received is not
 * read where a later one had everything. Where it has what is held no more, it is set aside in the
 * place of being deleted.
 *
 * <p>A damaged journal is ignored, and later set aside, if a later one has caught up. A salvaged
 * one needs an operator's consent, and is ignored without it if any later journal has followed it.
 *
 * <p>A journal with the {@link ReplacedMark} is never read. It gets the mark as soon as it is found
 * to be replaced, because the journal that shows this may be deleted first.
 *
 * <p>A journal that has lost its oldest segments, and with them every incarnation, is
 * <em>undated</em>. Its records do not date it, because they may be copies of older ones. It is
 * read, and may be later than every journal but that of the directory's last user.
 */
final class InheritedJournals {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  /** How many calls of {@link #tidy}, one each second, have to find no member with a wallet. */
  static final int GONE = 120;

  /** The part of the retention that is taken off, to be safe. */
  private static final int MARGIN = 8;

  private static final Comparator<SegmentHistory> BY_AGE =
      Comparator.comparingLong(SegmentHistory::latestMs)
          .thenComparing(one -> one.incarnation().map(IncarnationMark::incarnation).orElse(0L));

  private final JournalParts parts;
  private final List<Inherited> all = new ArrayList<>();

  /** The damaged journals that a later one has replaced, and their {@link Inherited#absences}. */
  private final Map<SegmentFiles, Integer> superseded = new LinkedHashMap<>();

  /** Whether this wallet has a journal, and so has dealt with its predecessors' at that start. */
  private boolean hasStartedHere;

  /** One of them, and what is to become of it. */
  private static final class Inherited {
    final SegmentFiles files;
    final SegmentHistory history;
    final boolean isReplaced;
    boolean isRead;
    int absences;

    Inherited(SegmentFiles files) throws IOException {
      this.files = files;
      this.history = SegmentHistory.ofRemains(files);
      this.isReplaced = files.replacedMark().exists();
    }

    /** Returns whether segments are missing that no node has removed on purpose. */
    boolean isIncomplete() {
      return history.gap().isPresent() && !isReplaced;
    }

    boolean isUndated() {
      return isIncomplete() && history.incarnation().isEmpty();
    }
  }

  /** None is read, and all stay where they are. */
  InheritedJournals(JournalParts parts) {
    this.parts = parts;
  }

  /**
   * Reads those beside the journal {@code own}.
   *
   * @param records gets every record, of each journal in the order in which they were written
   * @throws JournalException as {@link Journal#open}. Once this wallet has a journal, not for that
   *     of a member, which may be writing to it
   */
  static InheritedJournals read(JournalParts parts, SegmentFiles own, JournalReader records) {
    InheritedJournals found = new InheritedJournals(parts);
    return Journal.whileClosed(
        parts.setup(),
        () -> {
          found.find(own);
          found.deliver(own, records);
          return found;
        });
  }

  /**
   * Gives the files of a journal that is not open other names, under which no node finds them, and
   * those that this node would inherit.
   *
   * @return the new names
   * @throws JournalException as {@link Journal#open}; some files may have their new names then
   */
  static List<String> setAside(JournalParts parts, SegmentFiles own) {
    return Journal.whileClosed(
        parts.setup(),
        () -> {
          long atMs = parts.setup().clock().millis();
          List<String> names = new ArrayList<>(own.setAside(atMs));
          for (SegmentFiles files : own.ofOtherWallets()) {
            if (!parts.isMember(files.wallet())) {
              names.addAll(setAside(files, atMs));
            }
          }
          return names;
        });
  }

  private static List<String> setAside(SegmentFiles files, long atMs) throws IOException {
    markReplaced(files);
    List<String> names = files.setAside(atMs);
    files.deleteUnfinished();
    return names;
  }

  /** Returns whether one that counts as evidence has the completion mark of a rewrite. */
  boolean isAnyRewritten() {
    return evidence().anyMatch(SegmentHistory::isRewritten);
  }

  /** Returns those that count as evidence. */
  List<FoundJournals.Found> found() {
    return evidence().flatMap(history -> history.found().stream()).toList();
  }

  /** Returns {@link FoundJournals#afterDamage} of those that were read, whole or not. */
  Map<Wallet, IncarnationMark> afterDamage() {
    Map<Wallet, IncarnationMark> marks = new TreeMap<>();
    all.stream()
        .filter(left -> left.isRead && left.history.lostBytes() > 0)
        .forEach(left -> marks.put(left.files.wallet(), left.history.incarnation().orElseThrow()));
    return marks;
  }

  /** Returns whether one that was read has lost segments. */
  boolean isAnyIncomplete() {
    return all.stream().anyMatch(left -> left.isRead && left.isIncomplete());
  }

  /**
   * A journal with a gap only adds records, and shows that all that may be earlier are out of date.
   */
  private Stream<SegmentHistory> evidence() {
    boolean isAnyUndated = all.stream().anyMatch(Inherited::isUndated);
    return all.stream()
        .filter(left -> left.isRead && !left.isUndated())
        .sorted(Comparator.comparing(left -> left.history, BY_AGE.reversed()))
        .takeWhile(left -> left.history.gap().isEmpty())
        .filter(left -> !isAnyUndated || parts.wasLastUser().test(left.files.wallet()))
        .map(left -> left.history);
  }

  private void find(SegmentFiles own) throws IOException {
    hasStartedHere = !own.numbers().isEmpty();
    Map<SegmentFiles, DamagedException> damaged = new LinkedHashMap<>();
    for (SegmentFiles files : own.ofOtherWallets()) {
      try {
        all.add(new Inherited(files));
      } catch (DamagedException e) {
        damaged.put(files, e);
      } catch (IOException e) {
        requireNeighbour(files.wallet(), e);
      }
    }
    for (Map.Entry<SegmentFiles, DamagedException> found : damaged.entrySet()) {
      skipDamaged(own, found.getKey(), found.getValue());
    }
    // Oldest first, or a value would return whose successor a later journal has forgotten.
    all.sort(Comparator.comparing(left -> left.history, BY_AGE));
  }

  private void skipDamaged(SegmentFiles own, SegmentFiles files, DamagedException damage)
      throws IOException {
    if (files.replacedMark().exists()) {
      superseded.put(files, 0);
      return;
    }
    if (mayBeNeighbour(files.wallet())) {
      requireNeighbour(files.wallet(), damage);
      return;
    }
    long caughtUp =
        Stream.concat(Stream.of(SegmentHistory.of(own)), all.stream().map(left -> left.history))
            .mapToLong(SegmentHistory::caughtUpIncarnation)
            .max()
            .orElseThrow();
    List<String> names = files.numbers().stream().map(files::name).toList();
    if (!new JournalRemains(parts.setup(), files, names)
        .isSuperseded(caughtUp, parts.wasLastUser())) {
      throw damage;
    }
    markReplaced(files);
    superseded.put(files, 0);
  }

  /**
   * A member that shares the directory may change its files while they are read. At a wallet's
   * first start, however, the member may be its predecessor, whose record is not yet removed.
   */
  private boolean mayBeNeighbour(Wallet wallet) {
    return hasStartedHere && parts.isMember(wallet);
  }

  private void requireNeighbour(Wallet wallet, IOException failure) throws IOException {
    if (!mayBeNeighbour(wallet)) {
      throw failure;
    }
    LOG.log(Level.INFO, "skipped the journal of member {0}, which could not be read", wallet);
  }

  private void deliver(SegmentFiles own, JournalReader records) throws IOException {
    List<SegmentHistory> later = new ArrayList<>(all.stream().map(left -> left.history).toList());
    // Damage in this wallet's journal must be found before any record reaches the store.
    if (!all.isEmpty()) {
      SegmentHistory ownHistory = SegmentHistory.of(own);
      ownHistory.requireReadableBy(records);
      later.add(ownHistory);
    }
    List<Inherited> needed = all.stream().filter(left -> isNeeded(left, later, records)).toList();
    for (Inherited left : needed) {
      left.history.requireReadableBy(records);
    }
    all.stream().filter(left -> isOutdated(left, later)).forEach(left -> markReplaced(left.files));
    for (Inherited left : needed) {
      deliver(left, records);
    }
  }

  private boolean isNeeded(Inherited left, List<SegmentHistory> others, JournalReader records) {
    SegmentHistory mine = left.history;
    if (left.isReplaced || isOutdated(left, others)) {
      return false;
    }
    if (mine.isSalvage() && !records.takesSalvage()) {
      // A later journal has either discarded it, or has its records together with any debt.
      return others.stream().noneMatch(one -> isSuccessor(one, mine));
    }
    return true;
  }

  /** Returns whether it may lack forgotten deletions, and a later journal has caught up. */
  private boolean isOutdated(Inherited left, List<SegmentHistory> others) {
    SegmentHistory mine = left.history;
    return !left.isUndated()
        && isOld(mine)
        && others.stream()
            .anyMatch(one -> one != mine && one.caughtUpIncarnation() > mine.latestMs());
  }

  private static boolean isSuccessor(SegmentHistory one, SegmentHistory earlier) {
    long last = earlier.incarnation().orElseThrow().incarnation();
    return one.gap().isEmpty()
        && one.incarnation().filter(mark -> mark.incarnation() > last).isPresent();
  }

  private void deliver(Inherited left, JournalReader records) throws IOException {
    Wallet wallet = left.files.wallet();
    try {
      long count = left.history.deliver(records);
      left.isRead = true;
      if (left.isIncomplete()) {
        String gap = left.history.gap().orElseThrow().getMessage();
        LOG.log(Level.WARNING, "an inherited journal is incomplete: {0}", gap);
      }
      LOG.log(
          Level.INFO,
          "read {0} records that a node with the wallet {1} left in KMS_DATA_DIR",
          count,
          wallet);
    } catch (IOException e) {
      requireNeighbour(wallet, e);
    }
  }

  /** Whether members may have forgotten deletions that it never received. */
  private boolean isOld(SegmentHistory one) {
    long most = parts.store().limits().tombstoneRetention().toMillis() / MARGIN * (MARGIN - 1);
    return parts.setup().clock().millis() - one.latestMs() > most;
  }

  /**
   * Lets go of those that are of no more use. To be called every second, by one thread at a time,
   * while the journal that has their records takes more.
   *
   * @param held what this node holds
   */
  void tidy(RecordsUnderSecret held) {
    for (Inherited left : List.copyOf(all)) {
      boolean isGone = !parts.isMember(left.files.wallet());
      left.absences = isGone ? left.absences + 1 : 0;
      if (left.absences >= GONE) {
        end(left, held);
      }
    }
    superseded.replaceAll((files, n) -> parts.isMember(files.wallet()) ? 0 : n + 1);
    for (SegmentFiles files : List.copyOf(superseded.keySet())) {
      if (superseded.get(files) >= GONE) {
        setAsideDamaged(files);
      }
    }
  }

  private void setAsideDamaged(SegmentFiles files) {
    try {
      List<String> names = setAside(files, parts.setup().clock().millis());
      superseded.remove(files);
      LOG.log(Level.WARNING, "set aside a damaged journal that a later one replaced: {0}", names);
    } catch (IOException e) {
      superseded.put(files, 0);
      LOG.log(Level.WARNING, "can't set aside the damaged journal of " + files.wallet(), e);
    }
  }

  private void end(Inherited left, RecordsUnderSecret held) {
    Wallet wallet = left.files.wallet();
    try {
      SegmentHistory now = SegmentHistory.ofRemains(left.files);
      if (now.numbers().isEmpty()) {
        LOG.log(Level.INFO, "another node took over the journal of {0}, too", wallet);
      } else if (!now.isAsIn(left.history)) {
        LOG.log(
            Level.WARNING, "another node writes to the journal of {0}; it is left alone", wallet);
      } else if (left.isRead || isHeld(left.history, held)) {
        markReplaced(left.files);
        left.files.deleteAll();
        LOG.log(Level.INFO, "deleted the journal of {0}: its records are in this node''s", wallet);
      } else {
        List<String> names = setAside(left.files, parts.setup().clock().millis());
        LOG.log(
            Level.WARNING,
            "set aside an old journal of {0}, which a later one replaced, and which has records"
                + " that were deleted since: {1}",
            wallet,
            names);
      }
      all.remove(left);
    } catch (IOException e) {
      left.absences = 0;
      LOG.log(Level.WARNING, "can't clean up the journal of " + wallet + " in KMS_DATA_DIR", e);
    }
  }

  /** A disk that is too full even for the mark must not prevent a start, or a deletion. */
  private static void markReplaced(SegmentFiles files) {
    try {
      files.replacedMark().write();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "the journal of " + files.wallet() + " can't be marked as replaced", e);
    }
  }

  /** Whether for each of its records one is held that is the same or replaced it. */
  private static boolean isHeld(SegmentHistory one, RecordsUnderSecret held) throws IOException {
    boolean[] all = {true};
    one.deliver(
        change -> {
          Optional<DataRecord> now = held.record(change.app(), change.record().key());
          all[0] &= now.filter(record -> follows(record, change.record())).isPresent();
        });
    return all[0];
  }

  private static boolean follows(DataRecord now, DataRecord before) {
    return Merge.join(now, before, now.updatedAtMs()).record().equals(now);
  }
}
