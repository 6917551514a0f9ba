package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.store.Change;
import io.novakms.store.Forgotten;
import io.novakms.store.RecordsUnderSecret;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * Replaces the journals in a directory, of which at least one is damaged, with a {@link
 * JournalCopy} that is marked as following damage, and sets their files aside. The mark is the
 * copy's first frame and is sealed, so a host can't present the salvaged records without the debt.
 *
 * <p>Only the newest generation of the master secret is read, because older journals can be forged.
 * Journals that were replaced before are not read either. Those of other members only get the
 * {@link ReplacedMark}, because such a member may be alive. The directory must be locked.
 */
final class DamagedJournals {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  private final JournalParts parts;
  private final SegmentFiles own;

  /** Oldest first, as {@link InheritedJournals} reads them. */
  private final List<JournalRemains> all = new ArrayList<>();

  /** Those of {@link #all} that no later journal has replaced. */
  private final List<JournalRemains> needed = new ArrayList<>();

  /** Surveys the journals of this wallet and of former ones. */
  DamagedJournals(JournalParts parts, MasterSecret secret) throws IOException {
    this.parts = parts;
    this.own = parts.files(secret);
    FormerFiles.requireRoom(parts.setup().disk());
    long caughtUp = 0;
    for (List<String> names : own.namesByWallet()) {
      JournalRemains remains = new JournalRemains(parts.setup(), own, names);
      caughtUp = Math.max(caughtUp, remains.caughtUpIncarnation());
      all.add(remains);
    }
    all.sort(Comparator.comparing(this::isOwn).thenComparingLong(JournalRemains::latestMs));
    for (JournalRemains one : all) {
      if (isOwn(one) || !mark(one).exists() && !one.isSuperseded(caughtUp, parts.wasLastUser())) {
        needed.add(one);
      }
    }
  }

  /**
   * Applies {@code remedy}.
   *
   * @param replay fills {@code store}
   */
  Void replace(DamageRemedy remedy, StoreReplay replay, RecordsUnderSecret store)
      throws IOException {
    boolean salvages = remedy == DamageRemedy.SALVAGE;
    long unreadable = needed.stream().mapToLong(JournalRemains::unreadableBytes).sum();
    long readable = needed.stream().mapToLong(JournalRemains::readableBytes).sum();
    if (salvages) {
      for (JournalRemains remains : needed) {
        remains.deliver(new Salvage(replay, store));
      }
      replay.requireComplete();
    }
    writeCopy(store, Math.max(1, unreadable + (salvages ? 0 : readable)), salvages);
    LOG.log(
        Level.WARNING,
        "about {0} bytes of the journal are unreadable, and {1} are intact. This node {2}. It has"
            + " set these files aside in KMS_DATA_DIR: {3}",
        Long.toString(unreadable),
        Long.toString(readable),
        salvages
            ? "uses the intact records, as an operator has allowed"
            : "uses none of them, because it has copied the data from the other members",
        setAside());
    return null;
  }

  private void writeCopy(RecordsUnderSecret store, long lostBytes, boolean salvages)
      throws IOException {
    long last = all.stream().mapToLong(JournalRemains::lastIncarnation).max().orElse(0);
    long number = own.numbers().isEmpty() ? 1 : own.numbers().last() + 1;
    try (JournalCopy copy = new JournalCopy(own, number)) {
      long nowMs = parts.setup().clock().millis();
      IncarnationMark mark = new IncarnationMark(Math.max(nowMs, last + 1), false, Map.of(), nowMs);
      copy.addIncarnation(mark.afterDamage(lostBytes, salvages));
      copy.addRecords(store);
      copy.seal(all.stream().anyMatch(JournalRemains::isRewritten));
      // Before the files are set aside: a crash in between must not look like an empty start.
      copy.commit();
    }
  }

  private List<String> setAside() throws IOException {
    // The copy itself releases this wallet's segments.
    List<JournalRemains> inherited = all.stream().filter(one -> !isOwn(one)).toList();
    // Oldest first, so that a crash leaves no journal readable whose successor is not.
    for (JournalRemains remains : inherited) {
      mark(remains).write();
    }
    List<JournalRemains> unused = all.stream().filter(one -> !isOfOtherMember(one)).toList();
    long atMs = parts.setup().clock().millis();
    List<String> names = new ArrayList<>();
    for (JournalRemains remains : unused) {
      FormerFiles.markDamaged(parts.setup().disk(), atMs);
      for (String name : remains.names()) {
        names.add(FormerFiles.rename(parts.setup().disk(), name, atMs));
      }
      own.sync();
      if (!isOwn(remains)) {
        mark(remains).delete();
      }
    }
    return names;
  }

  private ReplacedMark mark(JournalRemains remains) {
    return new ReplacedMark(parts.setup().disk(), remains.names().get(0));
  }

  private boolean isOfOtherMember(JournalRemains remains) {
    return !isOwn(remains) && remains.wallet().filter(parts::isMember).isPresent();
  }

  private boolean isOwn(JournalRemains remains) {
    return remains.names().contains(own.name(remains.lastNumber()));
  }

  /**
   * Keeps a deleted value from returning if its tombstone is unreadable. The entry that later
   * forgot the tombstone shows that every earlier record of the key was replaced.
   */
  private record Salvage(StoreReplay replay, RecordsUnderSecret store) implements JournalReader {
    @Override
    public void begin(long latestMs, boolean wasAlone) {
      replay.begin(latestMs, wasAlone);
    }

    @Override
    public void stored(Change change) {
      replay.stored(change);
    }

    @Override
    public void forgot(Forgotten record) {
      replay.forgot(
          store
              .record(record.app(), record.key())
              .filter(held -> held.updatedAtMs() < record.updatedAtMs())
              .map(held -> new Forgotten(record.app(), held.key(), held.updatedAtMs(), held.mark()))
              .orElse(record));
    }
  }
}
