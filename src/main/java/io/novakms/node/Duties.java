package io.novakms.node;

import io.novakms.node.Duty.When;
import java.util.List;

/**
 * An ordered list of duties.
 *
 * @param all the duties, in the order in which they run
 */
public record Duties(List<Duty> all) {
  /**
   * Copies the list.
   *
   * @throws IllegalArgumentException if its order is not one in which a tick can run them
   */
  public Duties {
    all = List.copyOf(all);
    for (int i = 1; i < all.size(); i++) {
      if (all.get(i).when().compareTo(all.get(i - 1).when()) < 0) {
        throw new IllegalArgumentException(
            "the duty '%s' runs before '%s', so it must be listed before it"
                .formatted(all.get(i).name(), all.get(i - 1).name()));
      }
    }
  }

  /** Runs the duties whose condition is {@code when}. An exception skips the remaining ones. */
  void run(When when, TickFindings findings) {
    for (Duty duty : all) {
      if (duty.when() == when) {
        duty.work().accept(findings);
      }
    }
  }

  /** Runs the duties that follow every tick, however it ended. */
  public void tickEnded() {
    run(When.TICK_ENDED, new TickFindings());
  }
}
