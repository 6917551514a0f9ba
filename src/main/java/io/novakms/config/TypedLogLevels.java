package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import io.novakms.diagnostics.LogLevels;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Reads {@code KMS_LOG_LEVELS}, such as {@code io.novakms.sync=DEBUG,io.novakms.http=ERROR}. */
final class TypedLogLevels {
  /** The last words of the names of the node's loggers. */
  static final List<String> AREAS =
      List.of(
          "admin",
          "config",
          "crypto",
          "disk",
          "gate",
          "handover",
          "http",
          "journal",
          "node",
          "peer",
          "registry",
          "secret",
          "store",
          "sync",
          "tee",
          "timer",
          "transport");

  static final ValueType<LogLevels> TYPE =
      new ValueType<>(
          "LOGGER=LEVEL, separated by commas; LOGGER: `io.novakms` or one of its loggers; LEVEL:"
              + " `DEBUG`, `INFO`, `WARNING`, `ERROR` or `OFF`",
          text -> new LogLevels(TypedText.pairs(text, TypedLogLevels::entry, "")));

  private TypedLogLevels() {}

  private static Map.Entry<String, Level> entry(String text) {
    String[] parts = text.split("[=:]", -1);
    require(parts.length == 2, "it does not have the form LOGGER=LEVEL");
    return Map.entry(logger(TypedText.unquoted(parts[0])), level(TypedText.unquoted(parts[1])));
  }

  private static String logger(String text) {
    String name = text.toLowerCase(Locale.ROOT);
    String prefix = LogLevels.ROOT + ".";
    require(!name.equals(prefix + "audit"), "the audit log has no level and can't be silenced");
    require(
        name.equals(LogLevels.ROOT) || AREAS.stream().map(prefix::concat).anyMatch(name::equals),
        "the node's loggers are " + prefix + "NAME, with NAME one of " + String.join(", ", AREAS));
    return name;
  }

  /** Also accepts the names that Payara's and WildFly's consoles use. */
  private static Level level(String text) {
    return switch (text.toUpperCase(Locale.ROOT)) {
      case "DEBUG", "FINE", "FINER", "FINEST", "TRACE", "ALL" -> Level.DEBUG;
      case "INFO" -> Level.INFO;
      case "WARNING", "WARN" -> Level.WARNING;
      case "ERROR", "SEVERE" -> Level.ERROR;
      case "OFF" -> Level.OFF;
      default -> throw new InvalidValueException("the level is unknown");
    };
  }
}
