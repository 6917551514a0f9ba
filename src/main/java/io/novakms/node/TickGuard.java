package io.novakms.node;

import io.novakms.model.NotReady;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Stops an abandoned tick between its duties. Such a tick can resume at any time, while the duties
 * are written for one tick at a time, and its findings may be obsolete.
 */
public final class TickGuard {
  private final BooleanSupplier isCurrent;

  /** Ends an abandoned tick. Only {@link NodeTick} catches it. */
  static final class AbandonedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private AbandonedException() {
      super("this tick was given up", null, false, false);
    }
  }

  TickGuard(BooleanSupplier isCurrent) {
    this.isCurrent = isCurrent;
  }

  /** Runs the duties in their order, for as long as the tick has not been abandoned. */
  public void run(Runnable... duties) {
    for (Runnable duty : duties) {
      requireCurrent();
      duty.run();
    }
    requireCurrent();
  }

  /** Returns the result of {@code duty}, unless the tick is abandoned before or during it. */
  public <T> T get(Supplier<T> duty) {
    requireCurrent();
    T result = duty.get();
    requireCurrent();
    return result;
  }

  /** Checks the conditions in their order, and returns the first that is not met. */
  public Optional<NotReady> firstMissing(List<Supplier<Optional<NotReady>>> conditions) {
    for (Supplier<Optional<NotReady>> condition : conditions) {
      Optional<NotReady> missing = get(condition);
      if (missing.isPresent()) {
        return missing;
      }
    }
    return Optional.empty();
  }

  private void requireCurrent() {
    if (!isCurrent.getAsBoolean()) {
      throw new AbandonedException();
    }
  }
}
