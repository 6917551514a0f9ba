package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.audit.RunWitness;
import io.novakms.disk.SystemCalls;
import io.novakms.testing.Members;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the note of a run asks of the operating system. */
class FileRunWitnessTest {
  @TempDir private Path directory;

  @Test
  void startAndStopAreReallySyncedAndProgressIsNot() throws IOException {
    Path file = directory.resolve("keys.p12.run");
    Files.write(file, RunNote.beforeFirstRun(Members.wallet(1)).bytes());
    BoundedLogOutput queue = new BoundedLogOutput("test", Duration.ofMinutes(1));
    RunWitness witness =
        new FileRunWitness(file, Members.wallet(1), false, Optional.empty(), "boot", queue);

    List<String> calls =
        SystemCalls.during(
            directory,
            () -> {
              witness.begin("a1");
              witness.reached(1).getAsBoolean();
              witness.stopped(2);
            });

    assertThat(calls).containsExactly("write", "sync", "write", "write", "sync");
  }
}
