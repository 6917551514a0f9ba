package io.novakms.registry;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import java.util.List;

/** Remembers the removals that look-ups have shown. No method waits. */
public interface RemovalLog {
  /** Remembers nothing, for a reader that serves no apps. */
  RemovalLog NONE =
      new RemovalLog() {
        @Override
        public void note(Removal removal, State state) {}

        @Override
        public List<Removal> of(AppId app) {
          return List.of();
        }

        @Override
        public boolean binds(Removal removal) {
          return false;
        }
      };

  /** What a reading has shown about a removal. */
  enum State {
    /** The subject is removed. */
    IN_FORCE,
    /** The subject was reinstated after that block, or registered anew. */
    ENDED,
    /** The subject may call, and the chain has lost that block. */
    UNDONE
  }

  /** Takes the result of a reading. */
  void note(Removal removal, State state);

  /**
   * Returns the removals in {@code app} that have not ended.
   *
   * @throws KmsException UNAVAILABLE if they are unknown
   */
  List<Removal> of(AppId app);

  /** Returns false if only one other member has seen it, whose provider may have invented it. */
  boolean binds(Removal removal);
}
