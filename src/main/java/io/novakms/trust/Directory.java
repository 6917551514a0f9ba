package io.novakms.trust;

import io.novakms.journal.FoundJournals;
import io.novakms.journal.FoundJournals.Found;
import io.novakms.journal.FoundJournals.Reading;
import io.novakms.journal.IncarnationMark;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Wallet;
import io.novakms.trust.JournalNote.Reach;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The evidence in a data directory.
 *
 * @param marked the journals that were last written in debt. They add records and prove nothing
 * @param incarnation the lowest incarnation that this process can begin
 */
public record Directory(FoundJournals found, Set<Found> marked, long incarnation) {
  /** Copies the set. */
  public Directory {
    marked = Set.copyOf(marked);
  }

  boolean is(Reading reading) {
    return found.reading() == reading;
  }

  /** Returns whether the directory has the noted journal, last written before {@code limit}. */
  boolean covers(Wallet self, JournalNote note, long limit) {
    return found.journals().stream()
        .filter(journal -> !marked.contains(journal) && journal.position().incarnation() < limit)
        .anyMatch(journal -> isNoted(journal, self, note));
  }

  private boolean isNoted(Found journal, Wallet self, JournalNote note) {
    if (note.reach().isEmpty()) {
      return standsAlone(journal);
    }
    Reach reach = note.reach().get();
    if (journal.wallet().equals(reach.wallet())) {
      return reaches(journal, reach.position());
    }
    // A journal under a new wallet may have taken over the noted one, and deleted it.
    return !reach.wallet().equals(self) && !note.isLost() && standsAlone(journal);
  }

  /**
   * A journal that was begun beside older ones is no better than they are, until it replaces them.
   */
  private boolean standsAlone(Found journal) {
    int generation = journal.position().generation();
    return journal.isRewritten()
        || found.journals().stream().allMatch(other -> other.position().generation() >= generation);
  }

  private static boolean reaches(Found journal, JournalPosition noted) {
    int generation = journal.position().generation();
    return !journal.position().isBefore(noted)
        && (generation == noted.generation()
            || generation > noted.generation() && journal.isRewritten());
  }

  /**
   * Returns about how much was lost to damage; 0 if no journal shows that. A journal that followed
   * damage is evidence of a loss, unless it is inherited, and the note shows that the debt has
   * ended since.
   */
  long lostBytes(Wallet self, JournalNote note) {
    return afterDamage(self, note).mapToLong(IncarnationMark::lostBytes).max().orElse(0);
  }

  /** Returns whether a journal that counts for {@link #lostBytes} has salvaged records. */
  boolean hasSalvage(Wallet self, JournalNote note) {
    return afterDamage(self, note).anyMatch(IncarnationMark::isSalvage);
  }

  private Stream<IncarnationMark> afterDamage(Wallet self, JournalNote note) {
    long provenIn =
        note.reach()
            .filter(at -> at.wallet().equals(self) && !note.isLost())
            .map(at -> at.position().incarnation())
            .orElse(0L);
    return found.afterDamage().entrySet().stream()
        .filter(mark -> mark.getKey().equals(self) || mark.getValue().incarnation() > provenIn)
        .map(Map.Entry::getValue);
  }

  /** Returns whether the noted journal may be one of those that were not read. */
  boolean mayHide(JournalNote note) {
    return is(Reading.WITHOUT_OLDER)
        && note.reach().stream().allMatch(at -> at.position().generation() < found.generation());
  }

  boolean hasJournalOf(Wallet wallet) {
    return found.journals().stream().anyMatch(journal -> journal.wallet().equals(wallet));
  }

  /** Returns this directory once other members have replaced the journals that were not read. */
  Directory replaced() {
    FoundJournals all =
        new FoundJournals(
            Reading.COMPLETE, found.generation(), found.journals(), found.afterDamage());
    return new Directory(all, marked, incarnation);
  }
}
