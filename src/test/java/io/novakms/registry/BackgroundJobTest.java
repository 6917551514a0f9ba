package io.novakms.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.registry.rpc.ChainException;
import io.novakms.testing.LogLines;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BackgroundJobTest {
  private static final String NAME = "the job of this test";

  private final LogLines log = new LogLines("io.novakms.registry");

  /** Like a server's {@code Scheduler.start}, its executor discards what a task throws. */
  private final BackgroundJob job =
      new BackgroundJob(NAME, task -> new FutureTask<>(task, null).run());

  @AfterEach
  void stopListening() {
    log.close();
  }

  @Test
  void logsAnOutageOnlyForDebugging() {
    failWith(new ChainException("no provider answers"));

    assertThat(lines(Level.FINE)).singleElement().asString().contains("no provider answers");
    assertThat(lines(Level.SEVERE)).isEmpty();
  }

  @Test
  void logsAFaultOfTheNodeAsAnError() {
    KmsException fault = new KmsException(Kind.INTERNAL, "a record can't be decrypted");

    failWith(fault);

    assertThat(lines(Level.SEVERE)).hasSize(1);
    assertThat(log.failures()).contains(fault);
  }

  @Test
  void logsAnUnexpectedExceptionAsAnError() {
    RuntimeException bug = new IllegalStateException("a bug");

    failWith(bug);

    assertThat(lines(Level.SEVERE)).hasSize(1);
    assertThat(log.failures()).contains(bug);
  }

  @Test
  void runsAgainAfterAFailure() {
    AtomicBoolean hasRun = new AtomicBoolean();
    failWith(new IllegalStateException("a bug"));

    job.start(() -> hasRun.set(true));

    assertThat(hasRun).isTrue();
  }

  private void failWith(RuntimeException failure) {
    job.start(
        () -> {
          throw failure;
        });
  }

  private List<String> lines(Level level) {
    return log.lines(level).stream().filter(line -> line.contains(NAME)).toList();
  }
}
