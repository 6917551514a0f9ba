package io.novakms.testing;

import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import io.novakms.trust.TrustKeeper;
import java.util.concurrent.atomic.AtomicReference;

/** Keeps a node's trust in memory. It begins without a debt. */
public final class MemoryTrust implements TrustKeeper {
  private final AtomicReference<Trust> state = new AtomicReference<>(Trust.NO_STORE);

  @Override
  public Trust current() {
    return state.get();
  }

  @Override
  public void apply(TrustEvent event) {
    state.updateAndGet(before -> before.after(event));
  }
}
