package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.diagnostics.LogOutput.Status;
import io.novakms.testing.Jvm;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.ErrorManager;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What happens to callers and their lines if the log's sink blocks or fails. */
@Timeout(120)
class BoundedLogOutputTest {
  private static final Duration PLENTY = Duration.ofMinutes(1);
  private static final List<LogRecord> ONE_LINE = List.of(new LogRecord(Level.INFO, "a line"));

  @Test
  void blockedSinkBlocksNoCallerAndLosesOnlyWhatExceedsTheBacklog() {
    BoundedLogOutput output = new BoundedLogOutput("test", Duration.ofMillis(50));
    CompletableFuture<Void> unblocked = new CompletableFuture<>();
    List<Integer> written = new CopyOnWriteArrayList<>();
    output.write(unblocked::join);

    // If each of them waited, this would take seven minutes.
    IntStream.range(0, BoundedLogOutput.MAX_WAITING_LINES + 9)
        .forEach(i -> output.write(() -> written.add(i)));

    assertThat(output.status()).isEqualTo(new Status(true, 10));
    unblocked.complete(null);
    await().atMost(PLENTY).until(() -> !output.status().failing());
    assertThat(written).hasSize(BoundedLogOutput.MAX_WAITING_LINES - 1).isSorted();
  }

  @Test
  void errorOfAHandlerIsReportedUntilAWriteSucceeds() {
    BoundedLogOutput output = new BoundedLogOutput("test", PLENTY);
    FillingDisk disk = new FillingDisk();
    Handler handler =
        new StreamHandler(disk, new SimpleFormatter()) {
          @Override
          public synchronized void publish(LogRecord line) {
            super.publish(line);
            flush();
          }
        };
    ErrorManager usual = handler.getErrorManager();
    Logger logger = Logger.getAnonymousLogger();
    logger.setUseParentHandlers(false);
    logger.addHandler(handler);

    disk.isFull = true;
    assertThat(output.enqueue(logger, ONE_LINE).getAsBoolean()).isFalse();
    assertThat(output.status()).isEqualTo(new Status(true, 1));

    disk.isFull = false;
    assertThat(output.enqueue(logger, ONE_LINE).getAsBoolean()).isTrue();
    assertThat(output.status()).isEqualTo(new Status(false, 1));
    assertThat(disk.content.toString(StandardCharsets.UTF_8)).contains("a line");
    assertThat(handler.getErrorManager()).isSameAs(usual);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void consoleOnAFullDiskIsReported() throws IOException {
    Process process =
        Jvm.of(List.of(), ConsoleUser.class).redirectError(new File("/dev/full")).start();

    assertThat(process.getInputStream()).hasContent("true 1");
  }

  @Test
  void consoleThatNobodyReadsIsReportedAndGotTheLinesBefore() throws IOException {
    Process process =
        Jvm.of(List.of(), ConsoleUser.class).redirectError(ProcessBuilder.Redirect.PIPE).start();

    assertThat(process.getInputStream()).hasContent("true 0");
    assertThat(process.getErrorStream()).asString(StandardCharsets.UTF_8).contains("INFO: a line");
  }

  /** Logs to the JDK's console handler until that fails, and prints the output's status. */
  static final class ConsoleUser {
    private ConsoleUser() {}

    public static void main(String[] arguments) {
      BoundedLogOutput output = new BoundedLogOutput("test", Duration.ofSeconds(2));
      boolean isWritten;
      do {
        isWritten = output.enqueue(Logger.getLogger("test"), ONE_LINE).getAsBoolean();
      } while (isWritten);
      System.out.print(output.status().failing() + " " + output.status().lostLines());
      System.out.flush();
      Runtime.getRuntime().halt(0);
    }
  }

  private static final class FillingDisk extends OutputStream {
    private final ByteArrayOutputStream content = new ByteArrayOutputStream();
    private volatile boolean isFull;

    @Override
    public void write(int one) throws IOException {
      if (isFull) {
        throw new IOException("No space left on device");
      }
      content.write(one);
    }
  }
}
