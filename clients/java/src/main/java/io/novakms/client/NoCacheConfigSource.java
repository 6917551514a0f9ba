package io.novakms.client;

import java.util.Set;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Turns off Payara's cache of the app's config, which would keep a replaced or deleted secret for a
 * minute. Any other source overrides this. Only the server calls it.
 *
 * <p>It is a class because a {@code microprofile-config.properties} in this library would replace
 * the app's own file if the app merges its libraries into one jar.
 */
public final class NoCacheConfigSource implements ConfigSource {
  private static final String DURATION = "mp.config.cache.duration";
  private static final int ORDINAL = 1;

  /** Creates the source, which needs no settings. */
  public NoCacheConfigSource() {}

  @Override
  public String getName() {
    return NovaKmsConfigSource.NAME + ", without Payara's cache";
  }

  @Override
  public int getOrdinal() {
    return ORDINAL;
  }

  @Override
  public Set<String> getPropertyNames() {
    return Set.of(DURATION);
  }

  @Override
  public String getValue(String name) {
    return DURATION.equals(name) ? "0" : null;
  }
}
