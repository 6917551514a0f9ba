package io.novakms.cli.node;

import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import java.time.Duration;

/** Waits between two attempts. */
final class Pause {
  private Pause() {}

  static void of(Duration time) {
    try {
      Thread.sleep(time.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandException(ExitCode.UNAVAILABLE, "The command was interrupted");
    }
  }
}
