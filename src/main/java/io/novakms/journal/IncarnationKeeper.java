package io.novakms.journal;

import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Decides which incarnation a node is in, once its journal was read. Safe for use by many threads.
 */
public interface IncarnationKeeper {
  /** How the last process left its journal. */
  enum Ending {
    /** The journal may lack something that its last incarnation acknowledged. */
    DOUBTFUL,
    /** The journal is whole, as after a crash, or in a copy of a running machine. */
    UNSEALED,
    /** The journal is whole, and was closed in order. */
    SEALED
  }

  /**
   * The journal under that secret was read, and is about to be used.
   *
   * @param former what it says of the incarnation that wrote to it last; empty where it says
   *     nothing
   * @param journal takes the incarnation from now on, before anything else; as {@link
   *     IncarnationLog#append}
   */
  void begin(
      SecretHash secret,
      Optional<IncarnationMark> former,
      Ending ending,
      Function<IncarnationMark, CompletableFuture<Void>> journal);

  /**
   * Appends the present incarnation, which continues, to {@code journal}.
   *
   * @return completes once it is on the disk, and fails if the journal does not take it
   */
  CompletableFuture<Void> keepIn(Function<IncarnationMark, CompletableFuture<Void>> journal);

  /**
   * Tells a journal that a rotation has ended that it will lack later records. A node that reads it
   * again, because a stalled provider shows the old hash, has then not caught up.
   */
  void leave(Function<IncarnationMark, CompletableFuture<Void>> journal);

  /**
   * Ends the present incarnation, because an unread journal may hold records that it acknowledged.
   * Must be followed by {@link #begin}.
   */
  void abandon();

  /** Returns whether the present incarnation has caught up. */
  boolean hasCaughtUp();

  /** Whether the registry has, or may have, another member with that wallet. */
  boolean isOtherMember(Wallet wallet);

  /** Sees to it that the journal says that this incarnation goes on; called every second or so. */
  void goesOn();
}
