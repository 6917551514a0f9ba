package io.novakms.cli.audit;

import static io.novakms.tool.Checks.require;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.tool.ToolException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.JsonNode;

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

  @Option(
      names = "--wallet",
      paramLabel = "ADDRESS",
      description = "Of this caller, and of the holders of its grants.")
  private Wallet wallet;

  @Option(names = "--grant", paramLabel = "NAME", description = "Of the grants with this name.")
  private String grant;

  @Option(names = "--holder", paramLabel = "ADDRESS", description = "Of grants to this wallet.")
  private Wallet holder;

  @Option(names = "--issuer", paramLabel = "ADDRESS", description = "Of grants from this instance.")
  private Wallet issuer;

  @Option(
      names = "--request",
      paramLabel = "ID",
      description = "Of the request with this id, which the caller's error shows.")
  private String request;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "With this whole key, path or name of a secret, even if the log has hashed or shortened"
              + " it. Includes its copies from backups.")
  private String name;

  @Option(
      names = "--restored-as",
      paramLabel = "COPY",
      split = ",",
      description = "If names are hashed: also look for --name under nova-kms/restored/COPY/.")
  private List<String> copies = new ArrayList<>();

  /**
   * Returns the requested time.
   *
   * @throws ToolException if it is empty
   */
  Period period() {
    require(since.isBefore(until), "--since must be before --until");
    return new Period(since, until);
  }

  /** Returns whether {@code event} matches all options but those of {@link #names}. */
  boolean matches(Event event) {
    JsonNode fields = event.fields();
    return period().contains(event.time())
        && (app == null || fields.path("app_id").asString("").equals(app.toString()))
        && (has(event, "wallet", wallet) || has(event, "issuer", wallet))
        && has(event, "holder", holder)
        && has(event, "issuer", issuer)
        && (grant == null || isOfGrant(event))
        && (request == null || event.field("request").filter(requestId()::equals).isPresent());
  }

  private static boolean has(Event event, String field, Wallet wanted) {
    return wanted == null || event.field(field).filter(wanted.address()::equals).isPresent();
  }

  /** A revocation of all grants also ends this one. */
  private boolean isOfGrant(Event event) {
    return event.field("grant").filter(one -> one.equals(grant) || one.equals("*")).isPresent();
  }

  /** Accepts the id as errors show it, too: {@code [request ID]}. */
  private String requestId() {
    return request.strip().replaceFirst("^\\[?request +", "").replaceFirst("]$", "");
  }

  /** Returns a new filter for {@code --name}, if that was given. */
  Optional<NameFilter> names() {
    return Optional.ofNullable(name).map(given -> new NameFilter(given, copies));
  }

  /** Refuses a time of day without a zone, because a wrong guess would hide hours of events. */
  static final class TimeConverter implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String typed) {
      String text = typed.strip();
      return ZonedTimes.parse(text.contains(":") ? text : text + "T00:00Z")
          .orElseThrow(
              () ->
                  new TypeConversionException(
                      "use a date, or a time with its zone, such as 2027-01-31T09:30Z"));
    }
  }
}
