package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.audit.AuditLog;
import io.novakms.audit.AuditOutput;
import io.novakms.testing.AuditLines;
import io.novakms.testing.LogLines;
import io.novakms.testing.TestSettings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who writes the audit files. {@link AuditLines} stands for a handler of the server. */
class AuditOutputsTest {
  private static final Duration PLENTY = Duration.ofMinutes(1);

  @AutoClose private final AuditLines server = new AuditLines();
  @TempDir private Path home;

  @Test
  void serversLoggingGetsACopyByDefault() {
    write("true");

    awaitInFile();
    awaitAtServer();
  }

  @Test
  void copyDoesNotMakeUpForAFileThatCannotBeWritten() throws IOException {
    Path blocked = Files.createFile(home.resolve("file")).resolve("audit.log");
    AuditOutput output =
        AuditOutputs.open(
            TestSettings.with(Map.of("AUDIT_LOG", blocked.toString())), System::nanoTime);

    assertThat(output.append(List.of("event")).getAsBoolean()).isFalse();
    awaitAtServer();
  }

  @Test
  void copyCanBeTurnedOff() {
    write("false");

    awaitInFile();
    assertThat(server.lines()).isEmpty();
  }

  @Test
  void levelOfTheLoggerDoesNotSilenceTheFiles() {
    server.level(Level.OFF);

    write("true");

    awaitInFile();
    assertThat(server.lines()).isEmpty();
  }

  @Test
  void handlerOfTheSameFileRemainsTheOnlyWriter() throws IOException {
    Path link = Files.createSymbolicLink(home.resolve("link"), home);
    try (LogLines log = new LogLines("io.novakms.config")) {
      writeBeside(new WildFlyHandler(null, new WildFlyHandler(link.resolve("audit.log").toFile())));

      assertThat(log.lines()).anyMatch(line -> line.startsWith("KMS_AUDIT_STDOUT=false has no"));
    }
    awaitAtServer();
    assertThat(home.resolve("audit.log.0")).doesNotExist();
  }

  @Test
  void handlerOfAnotherFileDoesNotTurnTheFilesOff() throws IOException {
    Files.createFile(home.resolve("audit.log"));

    writeBeside(new WildFlyHandler(home.resolve("siem.log").toFile()));

    awaitInFile();
  }

  private void writeBeside(Handler handler) {
    Logger logger = Logger.getLogger(AuditLog.LOGGER);
    logger.addHandler(handler);
    try {
      write("false");
    } finally {
      logger.removeHandler(handler);
    }
  }

  /** Has the getters of {@code FileHandler} and {@code ExtHandler} in JBoss Log Manager. */
  static final class WildFlyHandler extends StreamHandler {
    private final File file;
    private final Handler[] handlers;

    WildFlyHandler(File file, Handler... handlers) {
      this.file = file;
      this.handlers = handlers;
    }

    public File getFile() {
      return file;
    }

    public Handler[] getHandlers() {
      return handlers;
    }
  }

  private void write(String stdout) {
    Map<String, String> settings =
        Map.of("AUDIT_LOG", home.resolve("audit.log").toString(), "KMS_AUDIT_STDOUT", stdout);
    AuditOutput output = AuditOutputs.open(TestSettings.with(settings), System::nanoTime);
    assertThat(output.isOn()).isTrue();
    output.append(List.of("event")).getAsBoolean();
    output.release();
  }

  private void awaitInFile() {
    Awaitility.await()
        .atMost(PLENTY)
        .untilAsserted(() -> assertThat(home.resolve("audit.log.0")).hasContent("event"));
  }

  private void awaitAtServer() {
    Awaitility.await().atMost(PLENTY).until(() -> server.lines().equals(List.of("event")));
  }
}
