package io.novakms.client;

import java.time.Duration;

/**
 * Repeats a call that fails twice and at once, where users wait for the deadline: so a test of a
 * failure has time for it on any machine, and takes none.
 */
final class FewRounds extends Pauses {
  private int left = 2;

  FewRounds(Deadline deadline) {
    super(deadline);
  }

  @Override
  boolean await(Duration asked) {
    return left-- > 0;
  }
}
