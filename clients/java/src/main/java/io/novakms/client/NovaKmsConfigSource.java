package io.novakms.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Values of the cluster as configuration: {@code nova-kms/db.password} is the value under the key
 * {@code db.password}, and {@code nova-kms-secret/openai.key} is the {@link NovaKms#secret secret}
 * {@code openai.key}. Both are read as UTF-8 and reach the app unchanged, even if they contain
 * {@code $}.
 *
 * <p>Off until {@code nova-kms.client.via} is set. Only names with one of these prefixes ever reach
 * the cluster, and only when they are asked for, so a server starts without it. Values are kept for
 * five minutes, and longer while the cluster is away.
 */
public final class NovaKmsConfigSource implements ConfigSource, AutoCloseable {
  /** What the names of values begin with. */
  public static final String PREFIX = "nova-kms/";

  /** What the names of secrets begin with. */
  public static final String SECRET_PREFIX = "nova-kms-secret/";

  static final String NAME = "Nova KMS";

  /** Below environment variables (300), above the files in an app (100). */
  private static final int ORDINAL = 250;

  private static final Duration KEPT = Duration.ofMinutes(5);

  /** Who starts a server waits for one value, and not for each. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private static final Duration BETWEEN_TRIES = Duration.ofSeconds(5);
  private static final Logger LOG = System.getLogger(NovaKmsConfigSource.class.getName());

  private record Known(Optional<Value> value, Deadline freshUntil) {}

  /**
   * That the cluster was away.
   *
   * @param until when it is asked again
   */
  private record Away(NovaKmsException why, Deadline until) {}

  private final Supplier<Optional<NovaKms>> cluster;
  private final Map<String, Known> known = new ConcurrentHashMap<>();
  private final Map<String, Away> failedNames = new ConcurrentHashMap<>();
  private volatile Away away;

  /** Whether the app expands expressions; null until a value depends on it. */
  private volatile Boolean isExpanded;

  /** Uses the app's {@code nova-kms.client.*} settings, from any of its config sources. */
  public NovaKmsConfigSource() {
    this(new ConfiguredCluster(AppConfig.settings()));
  }

  NovaKmsConfigSource(Supplier<Optional<NovaKms>> cluster) {
    this.cluster = cluster;
  }

  /** Closes this source's client. MicroProfile Config calls it when it releases the config. */
  @Override
  public void close() {
    if (cluster instanceof ConfiguredCluster own) {
      own.release();
    }
  }

  @Override
  public String getName() {
    return NAME;
  }

  @Override
  public int getOrdinal() {
    return ORDINAL;
  }

  /** None: a server lists them while it starts. */
  @Override
  public Set<String> getPropertyNames() {
    return Set.of();
  }

  /**
   * Returns the value as an expression that MicroProfile Config expands to the stored text. Returns
   * null if the cluster proved that there is no value, and for all other names.
   *
   * @throws NovaKmsException where the cluster can't say. Another source's value, or a default,
   *     would then stand in for one that exists. Also for a secret with a policy
   */
  @Override
  public String getValue(String name) {
    if (name == null) {
      return null;
    }
    Optional<String> key = key(name);
    if (key.isEmpty()) {
      return ConfigExpressions.LITERALS.get(name);
    }
    return cluster
        .get()
        .flatMap(kms -> read(kms, name, key.get()))
        .map(stored -> protect(Secrets.plain(key.get(), stored).text()))
        .orElse(null);
  }

  /**
   * Returns what {@code name} would be without the sources above this one, in a form that ends the
   * search even if it is unset. Returns null if this source is off.
   */
  String finalValue(String name) {
    if (cluster.get().isEmpty()) {
      return null;
    }
    return Optional.ofNullable(getValue(name))
        .or(() -> AppConfig.below(ORDINAL, name))
        .filter(value -> !value.isEmpty())
        .orElseGet(() -> isExpanded() ? ConfigExpressions.UNSET : "");
  }

  private static Optional<String> key(String name) {
    if (name.startsWith(SECRET_PREFIX)) {
      return Optional.of(name.substring(SECRET_PREFIX.length()))
          .filter(Secrets::isName)
          .map(Secrets::key);
    }
    return name.startsWith(PREFIX) && name.length() > PREFIX.length()
        ? Optional.of(name.substring(PREFIX.length()))
        : Optional.empty();
  }

  private String protect(String text) {
    String expression = ConfigExpressions.protect(text);
    return expression.equals(text) || !isExpanded() ? text : expression;
  }

  private boolean isExpanded() {
    if (isExpanded == null) {
      String setting = AppConfig.lookup("mp.config.property.expressions.enabled");
      isExpanded = setting == null || setting.strip().matches("(?i)true|1|yes|y|on");
    }
    return isExpanded;
  }

  private Optional<Value> read(NovaKms kms, String name, String key) {
    Known before = known.get(name);
    if (before != null && !before.freshUntil().hasPassed()) {
      return before.value();
    }
    Away last =
        Stream.of(away, failedNames.get(name))
            .filter(earlier -> earlier != null && !earlier.until().hasPassed())
            .findFirst()
            .orElse(null);
    NovaKmsException failure;
    if (last != null) {
      failure = last.why();
    } else {
      try {
        Optional<Value> value = kms.within(PATIENCE).get(key);
        known.put(name, new Known(value, Deadline.in(value.isPresent() ? KEPT : BETWEEN_TRIES)));
        away = null;
        return value;
      } catch (NovaKmsException e) {
        LOG.log(Level.WARNING, "Nova KMS can''t give {0} now: {1}", name, e.getMessage());
        if (e instanceof NovaKmsException.Unavailable) {
          away = new Away(e, Deadline.in(BETWEEN_TRIES));
        } else {
          // This failure may concern only one key, and must not hide the others.
          failedNames.put(name, new Away(e, Deadline.in(BETWEEN_TRIES)));
        }
        failure = e;
      }
    }
    if (before != null) {
      return before.value();
    }
    throw failure;
  }
}
