package io.novakms.diagnostics;

import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The levels that {@code KMS_LOG_LEVELS} gives the node's loggers.
 *
 * @param byName the levels by the name of a logger, or by {@link #ROOT}
 */
public record LogLevels(Map<String, Level> byName) {
  /** The name that stands for every logger that is not listed itself. */
  public static final String ROOT = "io.novakms";

  /** Leaves every level to the server. */
  public static final LogLevels NONE = new LogLevels(Map.of());

  /** Copies the map. */
  public LogLevels {
    byName = Map.copyOf(byName);
  }

  /** Returns the level of {@code logger}, or empty if the server decides it. */
  Optional<Level> of(String logger) {
    return Optional.ofNullable(byName.getOrDefault(logger, byName.get(ROOT)));
  }

  /** Returns the levels as the setting lists them, or {@code none}. */
  @Override
  public String toString() {
    return byName.isEmpty()
        ? "none"
        : new TreeMap<>(byName)
            .entrySet().stream().map(Object::toString).collect(Collectors.joining(","));
  }
}
