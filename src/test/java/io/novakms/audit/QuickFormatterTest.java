package io.novakms.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Properties;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuickFormatterTest {
  private static final String FORMAT = "java.util.logging.SimpleFormatter.format";

  @ParameterizedTest
  @CsvSource({
    "io.novakms.audit, INFO, 2026-01-02T03:04:05Z",
    "io.novakms.audit, INFO, 2026-07-31T23:59:59.999999Z",
    "io.novakms.gate, WARNING, 2026-07-31T12:00:00.007Z"
  })
  void linesOfPayaraMicroStayAsTheyAre(String logger, String level, Instant at) throws IOException {
    Formatter usual = simple(ofPayaraMicro());
    Handler handler = new StreamHandler(OutputStream.nullOutputStream(), usual);
    LogRecord line = new LogRecord(Level.parse(level), "{\"key\":\"100%s {0}\"}");
    line.setLoggerName(logger);
    line.setInstant(at);

    Runnable undo = QuickFormatter.install(handler);

    assertThat(handler.getFormatter()).isInstanceOf(QuickFormatter.class);
    assertThat(handler.getFormatter().format(line)).isEqualTo(usual.format(line));
    undo.run();
    assertThat(handler.getFormatter()).isSameAs(usual);
  }

  @Test
  void noOtherMessageOrExceptionContainsTheStartOfAnEvent() throws IOException {
    String quoted = "\n" + AuditLog.EVENT_START + "2027";
    LogRecord line = new LogRecord(Level.WARNING, quoted);
    line.setThrown(new IllegalArgumentException(quoted));

    assertThat(new QuickFormatter(simple(ofPayaraMicro())).format(line))
        .contains("\"time\":\"2027")
        .doesNotContain(AuditLog.EVENT_START);
  }

  @Test
  void levelIsEnglishOnAGermanMachine() throws IOException {
    Handler handler = new StreamHandler(OutputStream.nullOutputStream(), simple(ofPayaraMicro()));
    LogRecord line = new LogRecord(Level.WARNING, "text");
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.GERMANY);
    try {
      assertThat(handler.getFormatter().format(line)).contains(" WARNUNG [");

      QuickFormatter.install(handler);

      assertThat(handler.getFormatter().format(line)).contains(" WARNING [");
    } finally {
      Locale.setDefault(before);
    }
  }

  @Test
  void formatOfAnOperatorIsKept() {
    Formatter own = simple("%4$s %5$s%n");
    Handler handler = new StreamHandler(OutputStream.nullOutputStream(), own);

    QuickFormatter.install(handler);

    assertThat(handler.getFormatter()).isSameAs(own);
  }

  private static String ofPayaraMicro() throws IOException {
    Properties logging = new Properties();
    try (Reader file =
        Files.newBufferedReader(Path.of("server-config/payara/micro-logging.properties"))) {
      logging.load(file);
    }
    return logging.getProperty(FORMAT);
  }

  /** It reads its format once, when it is made. */
  private static Formatter simple(String format) {
    System.setProperty(FORMAT, format);
    try {
      return new SimpleFormatter();
    } finally {
      System.clearProperty(FORMAT);
    }
  }
}
