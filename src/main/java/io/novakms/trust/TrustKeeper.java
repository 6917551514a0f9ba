package io.novakms.trust;

/** Holds the {@link Trust} of a running node. Any thread may call it, also under a lock. */
public interface TrustKeeper {
  /** Returns the present state without waiting. */
  Trust current();

  /** Applies {@code event}, and begins to store what a restart must know. */
  void apply(TrustEvent event);

  /**
   * Waits until a restart would know of the events so far. Unlike the other methods, it must not be
   * called under a lock.
   *
   * @throws io.novakms.model.KmsException UNAVAILABLE if the disk hangs
   */
  default void awaitStored() {}
}
