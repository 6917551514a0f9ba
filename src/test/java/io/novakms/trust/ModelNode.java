package io.novakms.trust;

import io.novakms.journal.FoundJournals;
import io.novakms.journal.FoundJournals.Found;
import io.novakms.journal.FoundJournals.Reading;
import io.novakms.journal.IncarnationMark;
import io.novakms.journal.JournalPosition;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.testing.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A running node in {@link TrustEnumerationTest}: the real {@link Trust}, and a model of the files
 * that it judges. The data is a single write.
 *
 * @param disk the journals in its directory; the last one is in use
 * @param volume the directory that an accident has taken away, while the node still misses it
 * @param announced the position that the other members remember
 */
record ModelNode(
    Trust trust, List<Log> disk, Optional<List<Log>> volume, JournalPosition announced) {
  private static final Optional<SecretHash> ORIGIN = Optional.of(new SecretHash("22".repeat(32)));
  private static final Wallet WITNESS = Members.wallet(99);

  /**
   * A journal. Its segment is 0 until an incarnation has begun in it.
   *
   * @param followsDamage whether its last incarnation has the sealed mark of damage
   */
  record Log(Found found, boolean isMarked, boolean hasWrite, boolean followsDamage) {
    Log(Found found, boolean hasWrite) {
      this(found, false, hasWrite, false);
    }
  }

  /** Returns a founder of the cluster, or a node that starts empty beside it. */
  static ModelNode first(int number, boolean isFounder) {
    Trust trust =
        Trust.start(
            subject(Members.wallet(number)), Optional.empty(), Optional.empty(), isFounder, 1);
    return new ModelNode(trust, List.of(), Optional.empty(), Trust.BEGINNING)
        .read(trust, List.of(), 0, false);
  }

  private static Trust.Subject subject(Wallet wallet) {
    return new Trust.Subject(ORIGIN, wallet, true);
  }

  Wallet wallet() {
    return trust.subject().self();
  }

  boolean hasWrite() {
    return inUse().hasWrite();
  }

  private Log inUse() {
    return disk.get(disk.size() - 1);
  }

  private JournalPosition position() {
    return inUse().found().position();
  }

  /** Remembers the directory as the one that the next accident takes away. */
  ModelNode beforeAccident() {
    return new ModelNode(
        trust, disk, volume.or(() -> Optional.of(disk).filter(any -> trust.mayVouch())), announced);
  }

  /** Restarts with the notes beside the keystore, and with these files. */
  ModelNode restart(List<Log> files, int generation) {
    return restartAs(wallet(), trust, files, generation);
  }

  /** Restarts with the notes that {@code noted} has stored. */
  ModelNode restartAs(Wallet wallet, Trust noted, List<Log> files, int generation) {
    Trust started =
        Trust.start(subject(wallet), noted.note(), noted.debt().map(Debt::limit), false, 1);
    return read(started, files, generation, false);
  }

  ModelNode readOlderJournal() {
    return trust.hasUnreadJournal() ? read(trust, disk, position().generation(), true) : this;
  }

  private ModelNode read(Trust before, List<Log> files, int generation, boolean readsOlder) {
    List<Log> newest =
        files.stream().filter(log -> log.found().position().generation() == generation).toList();
    boolean isUnread =
        !readsOlder
            && newest.size() < files.size()
            && newest.stream().noneMatch(log -> log.found().isRewritten());
    List<Log> read = readsOlder ? files : newest;
    long incarnation = disk.isEmpty() ? 2 : position().incarnation() + 1;
    FoundJournals found =
        new FoundJournals(
            isUnread ? Reading.WITHOUT_OLDER : Reading.COMPLETE,
            generation,
            read.stream().map(Log::found).filter(one -> one.position().segment() > 0).toList(),
            afterDamage(read));
    Set<Found> marked =
        read.stream().filter(Log::isMarked).map(Log::found).collect(Collectors.toSet());
    Trust next = before.after(new TrustEvent.Read(new Directory(found, marked, incarnation)));

    Wallet self = next.subject().self();
    JournalPosition remembered = self.equals(wallet()) ? announced : Trust.BEGINNING;
    if (!readsOlder) {
      next = next.after(new TrustEvent.Reported(WITNESS, remembered));
    }
    List<Log> kept = new ArrayList<>(files);
    kept.removeIf(log -> newest.contains(log) && log.found().wallet().equals(self));
    boolean isUsed = newest.stream().anyMatch(log -> log.found().position().segment() > 0);
    Found own =
        new Found(self, new JournalPosition(incarnation, generation, isUsed ? 1 : 0, 0), false);
    kept.add(new Log(own, read.stream().anyMatch(Log::hasWrite)));
    return new ModelNode(next, kept, volume, remembered)
        .after(new TrustEvent.Searched(false, true), false);
  }

  private static Map<Wallet, IncarnationMark> afterDamage(List<Log> read) {
    return read.stream()
        .filter(Log::followsDamage)
        .map(Log::found)
        .collect(
            Collectors.toMap(
                Found::wallet,
                found ->
                    new IncarnationMark(
                        found.position().incarnation(),
                        false,
                        Map.of(),
                        0,
                        1,
                        false,
                        IncarnationMark.Basis.NONE),
                (earlier, later) -> later));
  }

  /**
   * Restarts with a journal whose write is unreadable. The copy that replaces the journals of its
   * generation reaches the noted position, so only its sealed mark shows the loss.
   */
  ModelNode restartDamaged() {
    int generation = position().generation();
    List<Log> files = new ArrayList<>(disk);
    files.removeIf(log -> log.found().position().generation() == generation);
    files.add(new Log(inUse().found(), false, false, true));
    return restart(files, generation);
  }

  /** Restarts with a journal whose last batch is zeroed, and so looks like an unfinished write. */
  ModelNode restartWithoutTheWrite() {
    JournalPosition at = position();
    Log last = inUse();
    JournalPosition cut = new JournalPosition(at.incarnation(), at.generation(), at.segment(), 0);
    Found found = new Found(wallet(), cut, last.found().isRewritten());
    List<Log> files = new ArrayList<>(disk);
    files.set(disk.size() - 1, new Log(found, last.isMarked(), false, last.followsDamage()));
    return restart(files, at.generation());
  }

  boolean hasBegunJournal() {
    return position().segment() > 0;
  }

  /** Follows a rotation while it runs. */
  ModelNode rotate(int generation) {
    long incarnation = position().incarnation() + 1;
    FoundJournals none = new FoundJournals(Reading.COMPLETE, generation, List.of(), Map.of());
    Found own = new Found(wallet(), new JournalPosition(incarnation, generation, 1, 0), true);
    return new ModelNode(trust, List.of(new Log(own, hasWrite())), volume, announced)
        .after(new TrustEvent.Read(new Directory(none, Set.of(), incarnation)), false);
  }

  /** Stores the write. */
  ModelNode store() {
    return after(TrustEvent.Simple.READY, true);
  }

  /** Applies {@code event}, and then marks, notes and announces the journal as a tick does. */
  ModelNode after(TrustEvent event, boolean receivesWrite) {
    boolean holds = hasWrite() || receivesWrite;
    // Beside an unread journal, a node uses its new one only once members give it their data.
    boolean isSilent = trust.after(event).hasUnreadJournal() && position().segment() == 0;
    JournalPosition at =
        new JournalPosition(
            position().incarnation(), position().generation(), isSilent ? 0 : 1, holds ? 1 : 0);
    Trust next = trust.after(event).after(new TrustEvent.Reached(at));
    List<Log> files = new ArrayList<>(disk.subList(0, next.mayVouch() ? 0 : disk.size() - 1));
    boolean isMarked = next.markFrom().filter(from -> from <= at.incarnation()).isPresent();
    boolean followsDamage = next.lostBytes() > 0;
    Found own = new Found(wallet(), at, !next.hasUnreadJournal());
    // The host that has forged the damage also removes the mark that is not sealed.
    files.add(new Log(own, isMarked && !followsDamage, holds, followsDamage));

    return new ModelNode(
        next,
        List.copyOf(files),
        volume.filter(any -> !next.mayVouch()),
        isSilent ? announced : next.announced(at));
  }
}
