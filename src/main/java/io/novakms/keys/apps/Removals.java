package io.novakms.keys.apps;

import io.novakms.diagnostics.LogContext;
import io.novakms.keys.KeyRecords;
import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.registry.Removal;
import io.novakms.registry.RemovalLog;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.KeyRecordName;
import java.lang.System.Logger.Level;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Keeps the removals that members have seen in the key records {@code removals/APP}
 * (docs/design/chain.md). What this node sees counts at once, and a tick stores it. Thread-safe.
 */
public final class Removals implements RemovalLog {
  /** The code of the finding. */
  public static final String UNDONE = "removal_undone";

  static final int MAX_PER_APP = 128;

  /** Once all records take this much, an app's record no longer grows beyond a few entries. */
  private static final int CROWDED_BYTES = 4 << 20;

  private static final int MAX_IF_CROWDED = 8;
  private static final int MAX_UNSTORED_APPS = 1_000;
  private static final int MAX_REFUSED = 1_000;
  private static final String KIND = "removals";
  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  private final KeyRecords records;
  private final KeyRecords.View<RemovalList> stored;
  private final Node node;

  /** The notes that are not stored yet, by app and subject. The inner maps are immutable. */
  private final Map<AppId, Map<String, Note>> unstored =
      new ConcurrentSkipListMap<>(Comparator.comparing(AppId::value));

  private final Set<AppId> writing = ConcurrentHashMap.newKeySet();

  /** The wallets that this node refuses although the registry admits them. */
  private final Map<Wallet, Removal> refused = new ConcurrentSkipListMap<>();

  /**
   * What the records need to know about this node.
   *
   * @param secret returns the master secret; empty while the node may lack its records
   * @param isConclusive returns whether what this node sees needs no second member
   */
  public record Node(
      Supplier<Optional<VerifiedSecret>> secret,
      Supplier<Wallet> wallet,
      BooleanSupplier isConclusive) {}

  private record Note(Removal removal, boolean hasEnded) {}

  /** Keeps the removals in {@code records}. */
  public Removals(KeyRecords records, Node node) {
    this.records = records;
    this.stored = records.view(RemovalList::decode);
    this.node = node;
  }

  @Override
  public void note(Removal removal, boolean hasEnded) {
    if (unstored.containsKey(removal.app()) || unstored.size() < MAX_UNSTORED_APPS) {
      Map<String, Note> added = Map.of(removal.subject(), new Note(removal, hasEnded));
      unstored.merge(removal.app(), added, Removals::newest);
    }
  }

  @Override
  public void judged(Wallet wallet, Optional<Removal> lost) {
    if (lost.isEmpty()) {
      refused.remove(wallet);
    } else if (refused.size() < MAX_REFUSED && refused.put(wallet, lost.get()) == null) {
      LOG.log(
          Level.ERROR,
          "{0}: the chain has lost the removal of {1}, which stays refused. Repeat the removal, or"
              + " run ''{2}''",
          UNDONE,
          lost.get().describe(),
          lost.get().consent());
    }
  }

  @Override
  public List<Removal> of(AppId app) {
    return current(secret(), app).entries().stream().map(SeenRemoval::removal).toList();
  }

  @Override
  public boolean binds(Removal removal) {
    return current(secret(), removal.app())
        .find(removal.subject())
        .filter(entry -> !isHearsay(entry))
        .isPresent();
  }

  /** Returns whether this node has refused a caller because the chain lost a removal. */
  public boolean hasUndone() {
    return !refused.isEmpty();
  }

  /**
   * Records an operator's consent that {@code subject} may call, and waits for a majority.
   *
   * @return false if the cluster knows no such removal
   */
  public boolean forget(VerifiedSecret secret, AppId app, String subject) {
    boolean isKnown = current(secret, app).find(subject).isPresent();
    if (records.isStarted(secret)) {
      isKnown |= decoded(records.read(secret, name(app))).find(subject).isPresent();
      records.update(
          secret, name(app), value -> value.map(_ -> decoded(value).without(subject).encode()));
    }
    drop(app, note -> note.removal().subject().equals(subject));
    refused
        .values()
        .removeIf(removal -> removal.app().equals(app) && removal.subject().equals(subject));
    return isKnown;
  }

  /**
   * Starts to store this node's notes, and waits for nothing.
   *
   * @param movesBlocks whether a later block alone is worth a write
   */
  void tick(VerifiedSecret secret, boolean movesBlocks) {
    // An unreadable record refuses its own app, and must not stop the tick.
    refused.values().removeIf(it -> !Attempt.of(() -> binds(it)).result().orElse(true));
    if (records.isStarted(secret)) {
      unstored.forEach((app, notes) -> store(secret, app, notes, movesBlocks));
    }
  }

  /** Returns the wallets that this node refuses although the registry admits them. */
  List<Wallet> refused() {
    return List.copyOf(refused.keySet());
  }

  /** Returns the entries of all readable records. */
  List<SeenRemoval> all(VerifiedSecret secret) {
    return records.names(secret, KIND).stream()
        .flatMap(name -> Attempt.of(() -> current(secret, name.app())).result().stream())
        .flatMap(list -> list.entries().stream())
        .toList();
  }

  /** Returns whether only one other member has seen {@code entry}. */
  boolean isHearsay(SeenRemoval entry) {
    return entry.soleWitness().filter(member -> !member.equals(node.wallet().get())).isPresent();
  }

  private static Map<String, Note> newest(Map<String, Note> former, Map<String, Note> added) {
    Map<String, Note> all = new HashMap<>(former);
    added.forEach(
        (subject, note) ->
            all.merge(
                subject,
                note,
                (old, _) ->
                    RemovalList.BY_BLOCK.compare(old.removal(), note.removal()) > 0 ? old : note));
    return all.values().stream()
        .sorted(Comparator.comparing(Note::removal, RemovalList.KEPT_FIRST))
        .limit(MAX_PER_APP)
        .collect(Collectors.toUnmodifiableMap(note -> note.removal().subject(), note -> note));
  }

  private void drop(AppId app, Predicate<Note> isDone) {
    unstored.computeIfPresent(
        app,
        (_, notes) -> {
          Map<String, Note> rest = new HashMap<>(notes);
          rest.values().removeIf(isDone);
          return rest.isEmpty() ? null : Map.copyOf(rest);
        });
  }

  private void store(
      VerifiedSecret secret, AppId app, Map<String, Note> notes, boolean movesBlocks) {
    Optional<RemovalList> own = Attempt.of(() -> local(secret, app)).result();
    if (own.isEmpty()) {
      return;
    }
    RemovalList next = apply(own.get(), notes).limit(MAX_PER_APP);
    if (next.equals(own.get())) {
      drop(app, notes::containsValue);
    } else if ((movesBlocks || !next.hasSameSubjects(own.get())) && writing.add(app)) {
      boolean isCrowded = records.totalBytes(secret, KIND) >= CROWDED_BYTES;
      int room = isCrowded ? MAX_IF_CROWDED : MAX_PER_APP;
      KeyRecords.Change change =
          value -> {
            RemovalList list = decoded(value);
            return Optional.of(
                apply(list, notes).limit(Math.max(room, list.entries().size())).encode());
          };
      records
          .updateInBackground(secret, name(app), change)
          .whenCompleteAsync(
              (_, failure) -> {
                if (failure == null) {
                  drop(app, notes::containsValue);
                }
                writing.remove(app);
              },
              Runnable::run);
    }
  }

  /** The notes are fetched first, because a write that ends meanwhile moves them to the record. */
  private RemovalList current(VerifiedSecret secret, AppId app) {
    Map<String, Note> notes = unstored.getOrDefault(app, Map.of());
    return apply(local(secret, app), notes);
  }

  private RemovalList apply(RemovalList list, Map<String, Note> notes) {
    RemovalList result = list;
    for (Note note : notes.values()) {
      Removal removal = note.removal();
      result = note.hasEnded() ? result.ending(removal) : result.with(removal, witness());
    }
    return result;
  }

  private Optional<Wallet> witness() {
    return node.isConclusive().getAsBoolean() ? Optional.empty() : Optional.of(node.wallet().get());
  }

  private RemovalList local(VerifiedSecret secret, AppId app) {
    return stored.get(secret, name(app)).orElse(RemovalList.EMPTY);
  }

  private VerifiedSecret secret() {
    return node.secret()
        .get()
        .orElseThrow(() -> KmsException.unavailable("this node has not read its records yet"));
  }

  private static RemovalList decoded(Optional<byte[]> value) {
    return value.map(RemovalList::decode).orElse(RemovalList.EMPTY);
  }

  private static KeyRecordName name(AppId app) {
    return KeyRecordName.of(KIND, app);
  }
}
