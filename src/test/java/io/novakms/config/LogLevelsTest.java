package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.diagnostics.LogContext;
import io.novakms.diagnostics.LogLevels;
import io.novakms.testing.LogLines;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogLevelsTest {
  private static final String SYNC = "io.novakms.sync";
  private static final System.Logger LOG = LogContext.logger(SYNC);

  @AutoClose private final LogLines log = new LogLines(SYNC);

  @BeforeEach
  void letTheServerDropDebugLines() {
    Logger.getLogger(SYNC).setLevel(java.util.logging.Level.INFO);
  }

  @AfterEach
  void leaveTheLevelsToTheServer() {
    LogContext.setLevels(LogLevels.NONE);
  }

  @Test
  void debugLinesPassAServerThatDropsThemOnlyWhileTheyAreAskedFor() {
    LOG.log(Level.DEBUG, "before");
    set("io.novakms=OFF, io.novakms.sync=debug");
    LOG.log(Level.DEBUG, "during {0}", 1);
    LOG.log(Level.INFO, "as always");
    LogContext.setLevels(LogLevels.NONE);
    LOG.log(Level.DEBUG, "after");

    assertThat(log.lines()).containsExactly("DEBUG during 1", "as always");
  }

  @Test
  void levelOfTheRootAppliesToEveryLoggerThatIsNotListed() {
    set("io.novakms=WARN,io.novakms.http=DEBUG");
    LOG.log(Level.INFO, "dropped");
    LOG.log(Level.WARNING, "kept");

    assertThat(log.lines()).containsExactly("kept");
  }

  @Test
  void auditLogCannotBeNamed() {
    TestConfigs.assertFault("KMS_LOG_LEVELS", "io.novakms.audit=OFF", "can't be silenced");
  }

  @Test
  void everyLoggerOfTheNodeCanBeNamed() throws IOException {
    Pattern logger = Pattern.compile("LogContext\\.logger\\(\"io\\.novakms\\.(\\w+)\"");
    Set<String> used = new TreeSet<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        logger.matcher(Files.readString(file)).results().forEach(name -> used.add(name.group(1)));
      }
    }

    assertThat(used).containsExactlyElementsOf(TypedLogLevels.AREAS);
  }

  private static void set(String text) {
    LogContext.setLevels(TestConfigs.loaded("KMS_LOG_LEVELS", text).live().logLevels());
  }
}
