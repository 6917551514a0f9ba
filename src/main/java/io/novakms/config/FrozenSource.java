package io.novakms.config;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * A source of the server that keeps the first value of each name. Some of Payara's sources query a
 * database or open a key store, which must not happen for every name at each tick. Thread-safe.
 */
final class FrozenSource implements ConfigSource {
  private final ConfigSource source;
  private final int ordinal;
  private final Set<String> names;
  private final Map<String, Optional<String>> values = new ConcurrentHashMap<>();

  FrozenSource(ConfigSource source) {
    this.source = source;
    this.ordinal = source.getOrdinal();
    this.names = source.getPropertyNames().stream().collect(Collectors.toUnmodifiableSet());
  }

  @Override
  public Set<String> getPropertyNames() {
    return names;
  }

  @Override
  public String getValue(String name) {
    return values
        .computeIfAbsent(name, absent -> Optional.ofNullable(source.getValue(name)))
        .orElse(null);
  }

  /** Returns whether a value that the source had is now another. Asks it only if it had one. */
  boolean hasChanged(String name) {
    String first = getValue(name);
    try {
      return first != null && !first.equals(source.getValue(name));
    } catch (RuntimeException e) {
      // A database that is down must not keep the node from following its other sources.
      return false;
    }
  }

  @Override
  public String getName() {
    return source.getName();
  }

  @Override
  public int getOrdinal() {
    return ordinal;
  }
}
