package io.novakms.journal;

import io.novakms.journal.ClaimEntry.Kind;
import io.novakms.journal.ClaimEntry.Name;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.Forgotten;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Collects the claim entries of a journal that still apply, and passes its records on. Not
 * thread-safe.
 */
public final class LoadedClaims implements JournalReader {
  private final JournalReader records;
  private final Map<Name, OfKey> byKey = new LinkedHashMap<>();
  private Optional<ClaimEntry> standing = Optional.empty();
  private boolean hadAny;

  private record OfKey(Map<Kind, ClaimEntry> latest, List<ClaimEntry> ids) {}

  /** Creates a reader that gives all other entries to {@code records}. */
  public LoadedClaims(JournalReader records) {
    this.records = records;
  }

  @Override
  public void begin(long latestMs, boolean wasAlone) {
    records.begin(latestMs, wasAlone);
  }

  @Override
  public boolean takesSalvage() {
    return records.takesSalvage();
  }

  @Override
  public void stored(Change change) {
    records.stored(change);
    settle(new Name(change.app(), change.record().key()), one -> !one.isLaterThan(change.record()));
  }

  @Override
  public void forgot(Forgotten record) {
    records.forgot(record);
    settle(new Name(record.app(), record.key()), one -> one.updatedAtMs() <= record.updatedAtMs());
  }

  @Override
  public void claimed(ClaimEntry entry) {
    hadAny = true;
    switch (entry.kind()) {
      case BEGUN -> clear();
      case STANDING -> standing = Optional.of(entry);
      case FORGOTTEN -> byKey.remove(entry.name());
      case IDS -> of(entry).ids().add(entry);
      case PROMISED, ACCEPTED -> of(entry).latest().put(entry.kind(), entry);
    }
  }

  /** Returns the last standing since the entries began. */
  public Optional<ClaimEntry> standing() {
    return standing;
  }

  /** Returns the promises, proposals and ids. */
  public List<ClaimEntry> entries() {
    return byKey.values().stream()
        .flatMap(one -> Stream.concat(one.latest().values().stream(), one.ids().stream()))
        .toList();
  }

  /** Returns whether the journal had any claim entry, even a void one. 2.0.0 refuses it then. */
  public boolean hadAny() {
    return hadAny;
  }

  void clear() {
    byKey.clear();
    standing = Optional.empty();
  }

  private OfKey of(ClaimEntry entry) {
    return byKey.computeIfAbsent(
        entry.name(), _ -> new OfKey(new EnumMap<>(Kind.class), new ArrayList<>()));
  }

  /** Otherwise a proposal would bring its value back once the store has forgotten the deletion. */
  private void settle(Name name, Predicate<DataRecord> isReplaced) {
    OfKey entries = byKey.get(name);
    ClaimEntry accepted = entries == null ? null : entries.latest().get(Kind.ACCEPTED);
    if (accepted != null && accepted.record().filter(isReplaced).isPresent()) {
      claimed(
          new ClaimEntry(
              Kind.ACCEPTED, name.app(), name.key(), accepted.content(), Optional.empty()));
    }
  }
}
