package io.novakms.client;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Keeps the environment variables of Nova KMS itself from overriding stored values. MicroProfile
 * Config looks up {@code nova-kms/settings} as {@code NOVA_KMS_SETTINGS}, for example, which is
 * meant for the {@code nova-kms} command. This source answers only such names, as {@link
 * NovaKmsConfigSource} would, and ranks above the environment. Only the server calls it.
 */
public final class OwnVariablesConfigSource implements ConfigSource, AutoCloseable {
  /** Above environment variables (300), and below system properties (400). */
  private static final int ORDINAL = 301;

  private static final Pattern OWN =
      Pattern.compile(
          "NOVA_KMS_(SETTINGS|KEY_FILE|APP_KEYS|JAVA_OPTIONS|KUBECTL|COMMAND|(CLIENT|ARG|DEV)_.+)");

  private final NovaKmsConfigSource values;
  private final Set<String> variables;

  /** Uses the app's settings and this process's environment. */
  public OwnVariablesConfigSource() {
    this(new NovaKmsConfigSource(), System.getenv().keySet());
  }

  OwnVariablesConfigSource(NovaKmsConfigSource values, Set<String> variables) {
    this.values = values;
    this.variables = variables;
  }

  @Override
  public String getName() {
    return NovaKmsConfigSource.NAME + ", above its own variables";
  }

  @Override
  public int getOrdinal() {
    return ORDINAL;
  }

  @Override
  public Set<String> getPropertyNames() {
    return Set.of();
  }

  @Override
  public String getValue(String name) {
    if (name == null || !name.startsWith(NovaKmsConfigSource.PREFIX)) {
      return null;
    }
    String variable = name.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT);
    return OWN.matcher(variable).matches() && variables.contains(variable)
        ? values.finalValue(name)
        : null;
  }

  @Override
  public void close() {
    values.close();
  }
}
