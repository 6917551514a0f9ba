package io.novakms.journal;

import io.novakms.disk.FileDisk;
import io.novakms.journal.JournalException.Problem;
import io.novakms.store.Change;
import io.novakms.store.Forgotten;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The encoded claim entries of a journal in memory. They are durable only after {@link #sync}. */
public final class ClaimDisk {
  private final List<byte[]> entries = new ArrayList<>();
  private final List<CompletableFuture<Void>> unsynced = new ArrayList<>();
  private Optional<Problem> problem = Optional.empty();
  private ClaimLog log;

  /** Creates an empty journal. */
  public ClaimDisk() {
    restart(0);
  }

  /** Opens a real journal in {@code directory}, with fixed keys and salts. */
  public static Journal openFiles(Path directory) throws IOException {
    return Fixtures.open(new FileDisk(directory), Runnable::run, 1);
  }

  /** Returns the log of the present process. */
  public ClaimLog log() {
    return log;
  }

  /** Refuses entries from now on. A full disk still takes those of maintenance. */
  public void refuse(Optional<Problem> reason) {
    problem = reason;
  }

  /** Returns the number of entries that a crash may lose. */
  public int unsynced() {
    return unsynced.size();
  }

  /** Makes all entries durable. */
  public void sync() {
    List<CompletableFuture<Void>> batch = List.copyOf(unsynced);
    unsynced.clear();
    batch.forEach(durable -> durable.complete(null));
  }

  /** Ends the process, loses the last {@code lost} entries, and opens the journal again. */
  public void restart(int lost) {
    entries.subList(entries.size() - lost, entries.size()).clear();
    unsynced.clear();
    log = new ClaimLog(read(entries.size()), this::append);
  }

  /** Replaces the journal with a copy from memory, as after a failed write. */
  public void heal() {
    ClaimLog failed = log;
    entries.clear();
    failed.snapshot().forEach(entry -> entries.add(EntryCodec.encode(entry)));
    restart(0);
    log.replace(failed);
  }

  /** Returns what a start would load that finds only the durable entries. */
  public LoadedClaims durable() {
    return read(entries.size() - unsynced.size());
  }

  /** Notes that the store has forgotten a record. */
  public void forget(Forgotten record) {
    entries.add(EntryCodec.encode(record));
  }

  /** Replaces the older half of the entries, as compaction replaces a segment. */
  public void compact() {
    int count = (entries.size() + 1) / 2;
    JournalReader carrier = new Carrier(log, new HashSet<>());
    List.copyOf(entries.subList(0, count))
        .forEach(old -> EntryCodec.decodeAny(old).deliverTo(carrier));
    sync();
    entries.subList(0, count).clear();
  }

  private record Carrier(ClaimLog log, Set<ClaimEntry.Name> carried) implements JournalReader {
    @Override
    public void stored(Change change) {
      throw new IllegalStateException("this journal has no records");
    }

    @Override
    public void claimed(ClaimEntry entry) {
      if (!carried.contains(entry.name()) && log.carry(entry)) {
        carried.add(entry.name());
      }
    }
  }

  private LoadedClaims read(int count) {
    LoadedClaims loaded = new LoadedClaims(_ -> {});
    entries.subList(0, count).forEach(entry -> EntryCodec.decodeAny(entry).deliverTo(loaded));
    return loaded;
  }

  private CompletableFuture<Void> append(ClaimEntry entry, boolean maintenance) {
    if (problem.filter(found -> found != Problem.FULL || !maintenance).isPresent()) {
      throw new JournalException(problem.get(), null);
    }
    entries.add(EntryCodec.encode(entry));
    unsynced.add(new CompletableFuture<>());
    return unsynced.getLast();
  }
}
