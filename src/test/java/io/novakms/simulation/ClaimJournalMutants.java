package io.novakms.simulation;

import io.novakms.sync.claim.RegisterExploration;
import java.util.List;
import java.util.concurrent.Callable;

/** Faults in the journaling of claims, and the search that must find each of them. */
public final class ClaimJournalMutants implements Callable<String> {
  private static final int HISTORIES = 100_000;
  private static final String CLAIM = "sync/claim/";

  static List<Mutant> all() {
    return List.of(
        mutant(
            "a proposal is not journaled",
            CLAIM + "ClaimMemory.java",
            "next, writer.write(() -> ClaimCodec.accepted(recordKey, next)));",
            "next, kept.durable());"),
        mutant(
            "a proposal is not copied from memory",
            CLAIM + "ClaimJournal.java",
            "if (!kept.accepted().equals(Proposal.NONE)) {",
            "if (key == null) {"),
        mutant(
            "a vote does not wait for the disk",
            CLAIM + "ClaimWriter.java",
            "after == before ? DONE : after",
            "DONE"),
        mutant(
            "compaction drops claims",
            "journal/ClaimLog.java",
            "memory.describe(old.app(), old.key(), entry -> appender.append(entry, true));",
            ""));
  }

  private static Mutant mutant(String name, String file, String original, String mutated) {
    return new Mutant("claim journal: " + name, List.of(new Mutant.Edit(file, original, mutated)));
  }

  @Override
  public String call() {
    String found = RegisterExploration.searchWithJournals(1, HISTORIES);
    return found.isEmpty() ? "" : "by " + found;
  }
}
