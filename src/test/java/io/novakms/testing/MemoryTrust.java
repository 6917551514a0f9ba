package io.novakms.testing;

import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import io.novakms.trust.TrustKeeper;
import java.util.concurrent.atomic.AtomicReference;

/** Keeps a node's trust in memory. */
public final class MemoryTrust implements TrustKeeper {
  private final AtomicReference<Trust> state;

  /** Begins without a debt. */
  public MemoryTrust() {
    this(Trust.NO_STORE);
  }

  /** Begins in the given state. */
  public MemoryTrust(Trust initial) {
    state = new AtomicReference<>(initial);
  }

  @Override
  public Trust current() {
    return state.get();
  }

  @Override
  public void apply(TrustEvent event) {
    state.updateAndGet(before -> before.after(event));
  }
}
