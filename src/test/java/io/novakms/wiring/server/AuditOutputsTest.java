package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.audit.AuditOutput;
import io.novakms.testing.AuditLines;
import io.novakms.testing.LogLines;
import io.novakms.testing.TestSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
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
    write("true", Map.of());

    awaitInFile();
    awaitAtServer();
  }

  @Test
  void copyDoesNotMakeUpForAFileThatCannotBeWritten() throws IOException {
    Path blocked = Files.createFile(home.resolve("file")).resolve("audit.log");
    AuditOutput output =
        AuditOutputs.open(
            TestSettings.with(Map.of("AUDIT_LOG", blocked.toString())), Map.of(), System::nanoTime);

    assertThat(output.append(List.of("event")).getAsBoolean()).isFalse();
    awaitAtServer();
  }

  @Test
  void copyCanBeTurnedOff() {
    write("false", Map.of());

    awaitInFile();
    assertThat(server.lines()).isEmpty();
  }

  @Test
  void levelOfTheLoggerDoesNotSilenceTheFiles() {
    server.level(Level.OFF);

    write("true", Map.of());

    awaitInFile();
    assertThat(server.lines()).isEmpty();
  }

  @Test
  void handlerThatServerEnvConfiguredRemainsTheOnlyWriter() {
    write("false", Map.of("AUDIT_LOG", home.resolve("audit.log").toString()));

    awaitAtServer();
    assertThat(home).isEmptyDirectory();
  }

  @Test
  void fileOfWildFlysHandlerIsLeftToIt() throws IOException {
    Files.createFile(home.resolve("audit.log"));

    write("true", Map.of());

    awaitAtServer();
    assertThat(home.resolve("audit.log.0")).doesNotExist();
  }

  @Test
  void onlyDestinationCannotBeTurnedOff() {
    try (LogLines log = new LogLines("io.novakms.config")) {
      write("false", Map.of("AUDIT_LOG", home.resolve("audit.log").toString()));

      assertThat(log.lines()).anyMatch(line -> line.startsWith("KMS_AUDIT_STDOUT=false has no"));
    }
  }

  private void write(String stdout, Map<String, String> environment) {
    Map<String, String> settings =
        Map.of("AUDIT_LOG", home.resolve("audit.log").toString(), "KMS_AUDIT_STDOUT", stdout);
    AuditOutput output =
        AuditOutputs.open(TestSettings.with(settings), environment, System::nanoTime);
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
