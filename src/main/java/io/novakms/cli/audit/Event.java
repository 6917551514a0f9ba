package io.novakms.cli.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An audit event that was found in a log.
 *
 * @param text its JSON as the node wrote it
 */
record Event(Instant time, long seq, JsonNode fields, String text) {
  /** Payara's own format closes a message with two brackets. */
  private static final Pattern JSON = Pattern.compile("(\\{[ -~]*})(?:]])?[\\s\\u00a0\\x1a]*");

  /** Returns the event that fills the rest of a line, or nothing if it is damaged. */
  static Optional<Event> parse(String rest) {
    Matcher json = JSON.matcher(rest);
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

  /** Returns the run, which releases before 1.8.0 did not write. */
  Optional<String> run() {
    return field("run");
  }

  Optional<String> field(String name) {
    return Optional.ofNullable(fields.path(name).textValue());
  }
}
