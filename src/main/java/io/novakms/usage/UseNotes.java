package io.novakms.usage;

import io.novakms.model.AppId;
import io.novakms.usage.UsedName.Kind;
import java.time.Clock;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The use that this process has seen. Noting never waits or fails. An app's notes stay until they
 * are written and their hour is over, so that a repeated use causes no write. Thread-safe.
 */
public final class UseNotes {
  private final Clock clock;
  private final AtomicLong totalBytes = new AtomicLong();
  private final AtomicLong changes = new AtomicLong();

  /** The map's atomic operations lock the values. Only {@link OfApp#has} is called without. */
  private final ConcurrentHashMap<AppId, OfApp> apps = new ConcurrentHashMap<>();

  /**
   * A copy of an app's notes.
   *
   * @param change identifies their state for {@link #written}
   */
  record Copy(AppUse use, long change) {}

  /** Says that names of this kind and generation have found no room in this hour. */
  private record Cut(Kind kind, int generation, int hour) {
    boolean covers(UsedName name, int now) {
      return kind == name.kind() && generation == name.generation() && hour == now;
    }
  }

  private final class OfApp {
    final AppUse use = new AppUse();
    final int[] bytesByKind = new int[Kind.values().length];
    final int firstHour;
    long lastChange;
    long writtenChange;

    /** The names of {@link #use} again, for reading without the lock. */
    private final Map<UsedName, Integer> hours = new ConcurrentHashMap<>();

    private volatile Optional<Cut> latestCut = Optional.empty();

    OfApp(int firstHour) {
      this.firstHour = firstHour;
    }

    /** Returns whether this use is noted already, as that of most requests is. */
    boolean has(UsedName name, int hour) {
      Optional<Cut> cut = latestCut;
      boolean isCut = cut.isPresent() && cut.get().covers(name, hour);
      if (isCut && hour == firstHour) {
        // No name has an earlier hour, so a flood needs no look-up.
        return true;
      }
      Integer noted = hours.get(name);
      return noted == null ? isCut : noted >= hour;
    }

    void note(UsedName name, int hour) {
      boolean hasChanged;
      if (use.names.containsKey(name) || reserve(name)) {
        hasChanged = AppUse.raise(use.names, name, hour);
        AppUse.raise(hours, name, hour);
      } else {
        hasChanged = AppUse.raise(use.cuts, name.kind(), hour);
        latestCut = Optional.of(new Cut(name.kind(), name.generation(), hour));
      }
      if (hasChanged) {
        lastChange = changes.incrementAndGet();
      }
      if (name.kind().usesGeneration()) {
        noteGeneration(name.generation(), hour);
      }
    }

    void noteGeneration(int generation, int hour) {
      if (AppUse.raise(use.generations, generation, hour)) {
        lastChange = changes.incrementAndGet();
      }
    }

    /** Each kind has its own room here, so that a flood of paths hides no signing key. */
    private boolean reserve(UsedName name) {
      int bytes = UseCodec.bytes(name);
      int taken = bytesByKind[name.kind().ordinal()];
      if (name.kind() != Kind.MESSAGES
          && taken + bytes > UseLimits.roomBeside(totalBytes.get() - taken)) {
        return false;
      }
      bytesByKind[name.kind().ordinal()] += bytes;
      totalBytes.addAndGet(bytes);
      return true;
    }

    boolean isWritten() {
      return writtenChange == lastChange;
    }
  }

  /** Creates empty notes. */
  public UseNotes(Clock clock) {
    this.clock = clock;
  }

  /** Notes that {@code app} has used {@code name} now, and with it any generation of the key. */
  public void used(AppId app, UsedName name) {
    int hour = Hour.of(clock.millis());
    OfApp present = apps.get(app);
    if (present != null && present.has(name, hour)) {
      return;
    }
    change(app, hour, notes -> notes.note(name, hour));
  }

  /** Notes that {@code app} has used {@code generation} now. */
  public void usedGeneration(AppId app, int generation) {
    int hour = Hour.of(clock.millis());
    change(app, hour, notes -> notes.noteGeneration(generation, hour));
  }

  private void change(AppId app, int hour, Consumer<OfApp> action) {
    apps.compute(
        app,
        (id, known) -> {
          OfApp notes = known == null ? new OfApp(hour) : known;
          action.accept(notes);
          return notes;
        });
  }

  /** Returns the apps that have notes, in the order of their ids. */
  List<AppId> apps() {
    return apps.keySet().stream().sorted(Comparator.comparing(AppId::value)).toList();
  }

  /** Returns the apps with notes that are not written yet, in the order of their ids. */
  List<AppId> unwritten() {
    return apps().stream()
        .filter(app -> visit(app, notes -> !notes.isWritten()).orElse(false))
        .toList();
  }

  Optional<Copy> copy(AppId app) {
    return visit(app, notes -> new Copy(new AppUse().merge(notes.use), notes.lastChange));
  }

  /** Records that the cluster holds what {@code copy} has. */
  void written(AppId app, Copy copy) {
    visit(app, notes -> notes.writtenChange = Math.max(notes.writtenChange, copy.change()));
  }

  /** Frees the written notes that began in an earlier hour. */
  void forgetWritten() {
    int now = Hour.of(clock.millis());
    for (AppId app : apps.keySet()) {
      apps.computeIfPresent(
          app,
          (id, notes) -> {
            if (!notes.isWritten() || notes.firstHour == now) {
              return notes;
            }
            totalBytes.addAndGet(-Arrays.stream(notes.bytesByKind).sum());
            return null;
          });
    }
  }

  /** Returns the result of {@code action} under the app's lock; empty if the app has no notes. */
  private <T> Optional<T> visit(AppId app, Function<OfApp, T> action) {
    AtomicReference<T> result = new AtomicReference<>();
    apps.computeIfPresent(
        app,
        (id, notes) -> {
          result.set(action.apply(notes));
          return notes;
        });
    return Optional.ofNullable(result.get());
  }
}
