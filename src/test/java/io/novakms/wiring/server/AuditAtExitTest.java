package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java removes all log handlers when a process begins to end, while the node still serves. */
class AuditAtExitTest {
  @Test
  void eventReachesTheConsoleAfterJavaHasRemovedItsHandler(@TempDir Path directory)
      throws IOException {
    Path log = directory.resolve("log");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process =
        new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), EndingNode.class.getName())
            .redirectError(log.toFile())
            .start();
    try {
      assertThat(process.onExit()).succeedsWithin(Duration.ofMinutes(2));
    } finally {
      process.destroyForcibly();
    }

    assertThat(log).content().containsOnlyOnce("the last event");
  }

  /** Logs one event as it ends. */
  static final class EndingNode {
    public static void main(String[] args) {
      BoundedLogOutput output = new BoundedLogOutput("audit", Duration.ofMinutes(1));
      Runnable lastRequest =
          () -> {
            // Java's own hook does the same, but at an unknown moment.
            LogManager.getLogManager().reset();
            output
                .enqueue(
                    Logger.getLogger("audit"), List.of(new LogRecord(Level.INFO, "the last event")))
                .getAsBoolean();
          };
      Runtime.getRuntime().addShutdownHook(new Thread(lastRequest));
    }
  }
}
