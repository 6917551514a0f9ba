package io.novakms.trust;

/** Holds the {@link Trust} of a running node. Any thread may call it, also under a lock. */
public interface TrustKeeper {
  /** Returns the present state without waiting. */
  Trust current();

  /** Applies {@code event}, and stores what a restart must know. */
  void apply(TrustEvent event);
}
