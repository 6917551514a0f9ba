package io.novakms.journal;

import io.novakms.journal.ClaimEntry.Kind;
import io.novakms.journal.JournalException.Problem;
import io.novakms.model.AppId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The claim entries of one journal. A journal that has some refuses every change until a {@link
 * Keeper} has continued them or declared them void, so that they never silently fall behind the
 * member's memory. A journal without any ignores changes until then. Thread-safe.
 */
public final class ClaimLog {
  /** The log of a node without a journal. It ignores changes, and can't begin. */
  public static final ClaimLog NONE =
      new ClaimLog(
          new LoadedClaims(_ -> {}),
          (_, _) -> {
            throw new JournalException(Problem.CLOSED, null);
          });

  private static final ClaimEntry BEGUN = ClaimEntry.ofMember(Kind.BEGUN, new byte[0]);
  private static final Set<Problem> NO_ROOM =
      Set.of(Problem.FULL, Problem.NO_SEGMENT, Problem.TOO_LARGE);

  /** The memory that the entries describe. */
  public interface Keeper {
    /** Gives {@code to} the entries that describe a key now, while the key can't change. */
    void describe(AppId app, String key, Consumer<ClaimEntry> to);

    /** Gives {@code to} the entries that describe all keys. */
    void describeAll(Consumer<ClaimEntry> to);

    /** Returns about how many bytes the entries of all keys take. */
    long bytes();
  }

  /** Appends entries to the journal. */
  @FunctionalInterface
  public interface Appender {
    /**
     * Takes {@code entry}, or throws a {@link JournalException}.
     *
     * @param maintenance whether it may use what is left of a full disk
     * @return completes once the entry is on the disk
     */
    CompletableFuture<Void> append(ClaimEntry entry, boolean maintenance);
  }

  private sealed interface State {}

  /** No entry applies, once {@code voided} has completed. Changes stay in memory. */
  private record Unused(CompletableFuture<Void> voided) implements State {}

  /** The entries may apply, and no memory belongs to them. Changes are refused. */
  private record Orphaned() implements State {}

  /** Every change of {@code memory} is appended. */
  private record Following(Keeper memory) implements State {}

  private final LoadedClaims loaded;
  private final Appender appender;

  // Changed under the lock of this object, which is never held while a keeper is called.
  private volatile State state;
  private Optional<ClaimEntry> standing;

  /** Continues after the entries of {@code loaded}. */
  public ClaimLog(LoadedClaims loaded, Appender appender) {
    this.loaded = loaded;
    this.appender = appender;
    this.standing = loaded.standing();
    this.state =
        loaded.hadAny() ? new Orphaned() : new Unused(CompletableFuture.completedFuture(null));
  }

  /** Returns what the journal had when it was opened, until that is continued or void. */
  public LoadedClaims loaded() {
    return loaded;
  }

  /** Returns whether changes are appended. */
  public boolean isFollowing() {
    return state instanceof Following;
  }

  /** Continues the loaded entries, which {@code memory} must now hold. */
  public synchronized void resume(Keeper memory) {
    state = new Following(memory);
    loaded.clear();
  }

  /**
   * Declares all entries void, and appends the changes of {@code memory} from now on, unless the
   * disk is full.
   *
   * @throws JournalException if the journal takes nothing now
   */
  public synchronized void begin(Keeper memory) {
    try {
      appender.append(BEGUN, false);
      standing = Optional.empty();
      resume(memory);
    } catch (JournalException e) {
      suspendIfFull(e);
    }
  }

  /** Returns the entries that apply now. The journal must have failed, so that none can change. */
  List<ClaimEntry> snapshot() {
    List<ClaimEntry> entries = new ArrayList<>();
    if (state instanceof Following(Keeper memory)) {
      memory.describeAll(entries::add);
      synchronized (this) {
        standing.ifPresent(entries::add);
      }
    }
    return entries;
  }

  /** Takes the place of {@code failed}, whose {@link #snapshot} this journal has loaded. */
  void replace(ClaimLog failed) {
    if (failed.state instanceof Following(Keeper memory)) {
      resume(memory);
    }
  }

  /** Declares all entries void, and refuses further changes, because another journal follows. */
  synchronized void end() {
    if (!(state instanceof Unused)) {
      state = new Orphaned();
      standing = Optional.empty();
      appender.append(BEGUN, true);
    }
  }

  /**
   * Takes a change before it is made.
   *
   * @return completes once a restart either restores the change or uses no entry; empty if that is
   *     so already
   * @throws JournalException if the change must not be made
   */
  public synchronized Optional<CompletableFuture<Void>> append(Supplier<ClaimEntry> change) {
    return switch (state) {
      case Unused(var voided) when voided.state() == Future.State.SUCCESS -> Optional.empty();
      case Unused(var voided) -> Optional.of(voided.copy());
      case Orphaned _ -> throw new JournalException(Problem.BUSY, null);
      case Following _ -> {
        ClaimEntry entry = change.get();
        try {
          CompletableFuture<Void> durable = appender.append(entry, false);
          standing = entry.kind() == Kind.STANDING ? Optional.of(entry) : standing;
          yield Optional.of(durable);
        } catch (JournalException e) {
          suspendIfFull(e);
          yield append(change);
        }
      }
    };
  }

  /** Reads and refusals must still be decided on a full disk, so the member votes from memory. */
  private void suspendIfFull(JournalException refusal) {
    if (!NO_ROOM.contains(refusal.problem())) {
      throw refusal;
    }
    if (!(state instanceof Unused)) {
      state = new Unused(appender.append(BEGUN, true));
      standing = Optional.empty();
      loaded.clear();
    }
  }

  /**
   * Appends again what applies now in place of {@code old}, whose segment is compacted.
   *
   * @return whether that also covers all other entries of its name in that segment
   * @throws JournalException if the segment must stay for now
   */
  public boolean carry(ClaimEntry old) {
    State now = state;
    if (now instanceof Orphaned) {
      throw new JournalException(Problem.BUSY, null);
    }
    // The entries that these two kinds make void are in the same segment, or gone.
    if (old.kind() == Kind.BEGUN
        || old.kind() == Kind.FORGOTTEN
        || !(now instanceof Following(Keeper memory))) {
      return false;
    }
    if (old.kind() == Kind.STANDING) {
      carryStanding();
    } else {
      memory.describe(old.app(), old.key(), entry -> appender.append(entry, true));
    }
    return true;
  }

  private synchronized void carryStanding() {
    standing.ifPresent(entry -> appender.append(entry, true));
  }

  /** Returns about how many bytes the entries take that still apply. */
  long bytes() {
    return state instanceof Following(Keeper memory) ? memory.bytes() : 0;
  }
}
