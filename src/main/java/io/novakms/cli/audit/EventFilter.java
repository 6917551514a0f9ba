package io.novakms.cli.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.audit.AuditLog;
import io.novakms.crypto.Sha256;
import io.novakms.model.AppId;
import io.novakms.model.SecretName;
import io.novakms.model.Wallet;
import io.novakms.tool.ToolException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that select events. An event must match all of them. */
final class EventFilter {
  @Option(
      names = "--since",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "From this time on: 2027-01-31T09:30+01:00, or 2027-01-31 for midnight in UTC.")
  private Instant since = Instant.MIN;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      converter = TimeConverter.class,
      description = "Before this time.")
  private Instant until = Instant.MAX;

  @Option(names = "--app", paramLabel = "ID", description = "Of this app.")
  private AppId app;

  @Option(names = "--wallet", paramLabel = "ADDRESS", description = "Of this caller.")
  private Wallet wallet;

  private List<Map.Entry<String, String>> nameFields = List.of();

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "With this whole key, path or name of a secret, even if the log has hashed or shortened"
              + " it.")
  void setName(String name) {
    nameFields =
        Stream.of(
                forms("key", name), forms("path", name), forms("key", SecretName.KEY_PREFIX + name))
            .flatMap(List::stream)
            .toList();
  }

  /**
   * Returns the requested time.
   *
   * @throws ToolException if it is empty
   */
  Period period() {
    if (!since.isBefore(until)) {
      throw new ToolException("--since must be before --until");
    }
    return new Period(since, until);
  }

  boolean matches(Event event) {
    JsonNode fields = event.fields();
    return period().contains(event.time())
        && (app == null || fields.path("app_id").asText().equals(app.toString()))
        && (wallet == null || fields.path("wallet").asText().equals(wallet.address()))
        && (nameFields.isEmpty() || hasName(fields));
  }

  private boolean hasName(JsonNode fields) {
    return nameFields.stream()
        .anyMatch(field -> field.getValue().equals(fields.path(field.getKey()).textValue()));
  }

  private static List<Map.Entry<String, String>> forms(String field, String name) {
    return List.of(
        Map.entry(field, AuditLog.shortened(name)),
        Map.entry(field + "_sha256", Sha256.hexOf(name.getBytes(UTF_8))));
  }

  /** Refuses a time of day without a zone, because a wrong guess would hide hours of events. */
  static final class TimeConverter implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String typed) {
      String text = typed.strip().replace(' ', 'T').replaceFirst("([+-]\\d\\d)(\\d\\d)$", "$1:$2");
      try {
        return OffsetDateTime.parse(text.contains(":") ? text : text + "T00:00Z").toInstant();
      } catch (DateTimeParseException e) {
        throw new TypeConversionException(
            "use a date, or a time with its zone, such as 2027-01-31T09:30Z");
      }
    }
  }
}
