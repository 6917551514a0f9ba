package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The journals in a node's directory that are sealed under older generations of its master secret,
 * by this wallet or by others. Anyone who has such a generation can forge them, so only {@link
 * #read} looks at their records, and it requires an operator's consent. Not thread-safe.
 */
final class OlderJournals {

  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");

  private final JournalParts parts;

  /** This wallet's journal in each older generation, newest first. */
  private final List<SegmentFiles> own = new ArrayList<>();

  private final List<FoundJournals.Found> found = new ArrayList<>();

  private final List<Integer> incompleteGenerations = new ArrayList<>();
  private final Map<Wallet, IncarnationMark> afterDamage = new LinkedHashMap<>();

  /** How many calls of {@link #delete} in a row found that a journal's wallet is not a member. */
  private Map<SegmentFiles, Integer> absences;

  OlderJournals(JournalParts parts, MasterSecret secret) {
    this.parts = parts;
    for (int generation = secret.generation() - 1; generation >= 0; generation--) {
      own.add(new SegmentFiles(parts.setup(), parts.self().get(), secret, generation));
    }
  }

  /**
   * Returns whether there is an older journal that no completion mark replaces. Opens no file.
   *
   * @param generation only the journals of earlier generations count
   * @param inherited the journals of other wallets in that generation. Their marks do not stand for
   *     a journal of this wallet
   */
  boolean areNeededBeside(int generation, InheritedJournals inherited) throws IOException {
    for (SegmentFiles files : own.subList(own.size() - generation, own.size())) {
      if (!files.numbers().isEmpty() || !inherited.isAnyRewritten() && files.hasAnyWallet()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Passes on their records, from the newest generation back to the first that has a completion
   * mark. Changes no segment.
   *
   * @throws JournalException as {@link Journal#open}
   */
  void read(JournalReader records) {
    boolean isNeeded = true;
    for (int i = 0; isNeeded && i < own.size(); i++) {
      SegmentFiles files = own.get(i);
      InheritedJournals inherited = InheritedJournals.read(parts, files, records);
      isNeeded = Journal.whileClosed(parts.setup(), () -> read(files, inherited, records));
    }
  }

  /** Reads this wallet's journal of one generation, and returns whether older ones are needed. */
  private boolean read(SegmentFiles files, InheritedJournals inherited, JournalReader records)
      throws IOException {
    SegmentHistory history = SegmentHistory.of(files);
    history.deliver(records);
    found.addAll(inherited.found());
    if (inherited.isAnyIncomplete()) {
      incompleteGenerations.add(files.generation());
    }
    history.found().ifPresent(found::add);
    inherited.afterDamage().forEach(afterDamage::putIfAbsent);
    if (history.lostBytes() > 0) {
      afterDamage.putIfAbsent(files.wallet(), history.incarnation().orElseThrow());
    }
    return !history.isRewritten() && areNeededBeside(files.generation(), inherited);
  }

  /** Returns the journals that {@link #read} has read. */
  List<FoundJournals.Found> found() {
    return List.copyOf(found);
  }

  /** Returns {@link FoundJournals#afterDamage} of the journals that {@link #read} has read. */
  Map<Wallet, IncarnationMark> afterDamage() {
    return new LinkedHashMap<>(afterDamage);
  }

  /** Returns the generations in which {@link #read} found a journal that has lost segments. */
  List<Integer> incompleteGenerations() {
    return List.copyOf(incompleteGenerations);
  }

  /** Renames them as {@link InheritedJournals#setAside} does, and returns the new names. */
  List<String> setAside() {
    return own.stream()
        .flatMap(files -> InheritedJournals.setAside(parts, files).stream())
        .toList();
  }

  /**
   * Deletes them: this wallet's at once, and another wallet's when that has not been a member for
   * two minutes. To be called every second, once a completion mark is on the disk.
   *
   * @return whether none is left
   */
  boolean delete() throws IOException {
    if (absences == null) {
      for (SegmentFiles files : own) {
        delete(files);
      }
      absences = ofOtherWallets();
    }
    absences.replaceAll((files, n) -> parts.isMember(files.wallet()) ? 0 : n + 1);
    for (SegmentFiles files : List.copyOf(absences.keySet())) {
      if (absences.get(files) >= InheritedJournals.GONE) {
        delete(files);
        absences.remove(files);
      }
    }
    return absences.isEmpty();
  }

  private Map<SegmentFiles, Integer> ofOtherWallets() throws IOException {
    Map<SegmentFiles, Integer> found = new LinkedHashMap<>();
    for (SegmentFiles files : own) {
      try {
        files.ofOtherWallets().forEach(other -> found.put(other, 0));
      } catch (DamagedException e) {
        LOG.log(
            Level.WARNING,
            "journals of an older generation stay in KMS_DATA_DIR, because {0}. Delete them",
            e.getMessage());
      }
    }
    return found;
  }

  private static void delete(SegmentFiles files) throws IOException {
    if (files.hasAnyFile()) {
      files.deleteAll();
      LOG.log(Level.INFO, "deleted the journal of {0} from before a rotation", files.wallet());
    }
  }
}
