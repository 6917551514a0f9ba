package io.novakms.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.audit.AuditLog;
import io.novakms.crypto.StrictJson;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/**
 * Finds the events in one log file, in constant memory. Everything before an event on its line must
 * be a known prefix, so an event that another message quotes is never accepted.
 */
final class LogReader {
  private static final int MAX_LINE_CHARS = 1 << 16;
  private static final Pattern COLOR = Pattern.compile("\\e\\[[\\d;]*m");

  /** The prefixes of journalctl, of --timestamps in docker and kubectl, and of the Capsule host. */
  private static final String COLLECTOR =
      "(?:(?:\\S{3,5} [ \\d]\\d |\\d{4}-)\\S+ \\S+ \\S+\\[\\d+]: )?"
          + "(?: ?\\d{4}-\\S+ ){0,2}(?: ?INFO +enclave +> )?";

  /**
   * The prefixes of our Payara Micro and WildFly's server log, of Payara's own format, and of dev.
   */
  private static final Pattern SERVER =
      Pattern.compile(
          COLLECTOR
              + "(?:\\d[-+:.,TZ\\d]+ INFO +\\[io\\.novakms\\.audit] (?:\\([^()]*\\) )?"
              + "|(?:\\[[^]]*] ){4}\\[io\\.novakms\\.audit] (?:\\[[^]]*] ){3}(?:\\[\\[ +)?"
              + "|INFO )");

  private static final Pattern MESSAGE = Pattern.compile(COLLECTOR + "\\[?\\d+[-:]\\d\\d[-:]");
  private static final Pattern EVENT = Pattern.compile("(\\{[ -~]*})(?:]])?\\s*");

  private final Consumer<Event> events;
  private final Consumer<String> problems;
  private String openHeader = "";
  private long lineNumber;
  private boolean hasEvents;
  private boolean hasPrefixes;

  /** An event, with its JSON as the node wrote it. */
  record Event(Instant time, long seq, JsonNode fields, String text) {}

  LogReader(Consumer<Event> events, Consumer<String> problems) {
    this.events = events;
    this.problems = problems;
  }

  /** Reads UTF-8, or UTF-16 with a byte order mark, either of which may be in gzip. */
  void read(InputStream file) throws IOException {
    Reader text = decoded(file);
    char[] buffer = new char[MAX_LINE_CHARS];
    StringBuilder line = new StringBuilder();
    for (int count = text.read(buffer); count >= 0; count = text.read(buffer)) {
      for (int i = 0; i < count; i++) {
        // A crash, or truncating an open log, leaves zeros before the next line.
        boolean isPadding = line.isEmpty() && (buffer[i] == 0 || buffer[i] == '\ufeff');
        if (buffer[i] == '\n') {
          accept(line.toString());
          line.setLength(0);
        } else if (!isPadding && line.length() < MAX_LINE_CHARS) {
          line.append(buffer[i]);
        }
      }
    }
    accept(line.toString());
    if (!hasEvents) {
      problems.accept("it has no audit events. See docs/reference/audit.md#where-the-log-goes");
    }
  }

  private static Reader decoded(InputStream file) throws IOException {
    PushbackInputStream bytes = new PushbackInputStream(file, 2);
    byte[] mark = bytes.readNBytes(2);
    bytes.unread(mark);
    return switch (Hex.encode(mark)) {
      case "1f8b" -> decoded(new GZIPInputStream(bytes));
      case "feff", "fffe" -> new InputStreamReader(bytes, UTF_16);
      default -> new InputStreamReader(bytes, UTF_8);
    };
  }

  private void accept(String line) {
    lineNumber++;
    int start = line.indexOf(AuditLog.EVENT_START);
    String before = COLOR.matcher(start < 0 ? line : line.substring(0, start)).replaceAll("");
    String prefix = openHeader + before;
    // Payara's own format puts a message on the line after its header.
    openHeader = start < 0 && before.stripTrailing().endsWith("] [[") ? before.stripTrailing() : "";
    hasPrefixes = hasPrefixes || MESSAGE.matcher(before).lookingAt();
    if (start >= 0) {
      boolean isInPlace = prefix.isEmpty() ? !hasPrefixes : SERVER.matcher(prefix).matches();
      Optional<Event> event = isInPlace ? parse(line.substring(start)) : Optional.empty();
      hasEvents |= event.isPresent();
      event.ifPresentOrElse(
          events,
          () -> problems.accept("skipped line " + lineNumber + ": damaged, or an unknown prefix"));
    }
  }

  private static Optional<Event> parse(String rest) {
    Matcher json = EVENT.matcher(rest);
    if (!json.matches()) {
      return Optional.empty();
    }
    try {
      JsonNode fields = StrictJson.value(json.group(1));
      Instant time = Instant.parse(fields.path("time").asText());
      return Optional.of(new Event(time, fields.path("seq").longValue(), fields, json.group(1)))
          .filter(event -> event.seq() > 0 && fields.has("event"));
    } catch (KmsException | DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
