package io.novakms.cli.audit;

import io.novakms.audit.AuditLog;
import io.novakms.audit.AuditOutput.Position;
import io.novakms.audit.Predecessor;
import io.novakms.crypto.LenientJson;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An audit event that was found in a log.
 *
 * @param text its JSON in printable ASCII, as the node or a shipper wrote it
 */
record Event(Instant time, long seq, JsonNode fields, String text) {
  /** Payara's own format closes a message with two brackets. */
  private static final Pattern JSON = Pattern.compile("(?s)(\\{.*})(?:]])?[\\s\\u00a0\\x1a]*");

  /** Returns the event that fills the rest of a line, or nothing if it is damaged. */
  static Optional<Event> parse(String rest) {
    Matcher json = JSON.matcher(rest);
    if (!json.matches()) {
      return Optional.empty();
    }
    try {
      ObjectNode fields = StrictJson.object(json.group(1));
      // A shipper may have undone the escapes that keep an app's text from controlling a terminal.
      boolean isPrintable = json.group(1).chars().allMatch(c -> c >= ' ' && c <= '~');
      String text = isPrintable ? json.group(1) : AuditLog.text(fields);
      return ZonedTimes.parse(fields.path("time").asString(""))
          .map(time -> new Event(time, LenientJson.number(fields.path("seq")), fields, text))
          .filter(event -> event.seq() > 0 && fields.has("event"));
    } catch (KmsException e) {
      return Optional.empty();
    }
  }

  /** Returns the run, which releases before 1.8.0 did not write. */
  Optional<String> run() {
    return field("run");
  }

  /** Returns what the first event of a run says about the run before it. */
  Predecessor predecessor() {
    return new Predecessor(
        field("previous_run")
            .map(id -> new Position(id, LenientJson.number(fields.path("previous_seq")))),
        Predecessor.End.parse(fields.path("previous_end").asString("")));
  }

  Optional<String> field(String name) {
    return Optional.ofNullable(fields.path(name).stringValue(null));
  }
}
