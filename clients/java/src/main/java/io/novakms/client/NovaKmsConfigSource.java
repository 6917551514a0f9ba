package io.novakms.client;

import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.NovaKmsException.Undecided;
import java.time.Duration;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * Values of the cluster as configuration: {@code nova-kms/db.password} is the value under the key
 * {@code db.password}, and {@code nova-kms-secret/openai.key} is the {@link NovaKms#secret secret}
 * {@code openai.key}. Both are read as UTF-8 and reach the app unchanged, even if they contain
 * {@code $}.
 *
 * <p>Only names with one of these prefixes ever reach the cluster, and only when they are asked
 * for, so a server starts without it. They need {@code nova-kms.client.via}. Each request gets the
 * result of a read that began after it, which concurrent requests share. The last result is used
 * only while the cluster can't answer.
 */
public final class NovaKmsConfigSource implements ConfigSource, AutoCloseable {
  /** What the names of values begin with. */
  public static final String PREFIX = "nova-kms/";

  /** What the names of secrets begin with. */
  public static final String SECRET_PREFIX = "nova-kms-secret/";

  static final String NAME = "Nova KMS";

  /** Below environment variables (300), above the files in an app (100). */
  private static final int ORDINAL = 250;

  /** Who starts a server waits for one value, and not for each. */
  private static final Duration PATIENCE = Duration.ofSeconds(5);

  private static final Duration BETWEEN_TRIES = Duration.ofSeconds(5);

  /**
   * That the cluster was away.
   *
   * @param until when it is asked again
   */
  private record Away(NovaKmsException why, Deadline until) {}

  /** The reads of one name, which run one at a time. */
  private static final class Reads {
    /** Fair, so that a caller waits for at most two reads. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final AtomicLong started = new AtomicLong();

    /** The result of the latest read, or null if it has none to share. Guarded by the lock. */
    private Optional<Value> result;
  }

  private final Supplier<NovaKms> cluster;
  private final Map<String, Reads> readsByName = new ConcurrentHashMap<>();
  private final Map<String, Optional<Value>> known = new ConcurrentHashMap<>();
  private final Map<String, Away> failedNames = new ConcurrentHashMap<>();
  private volatile Away away;

  /** Whether the app expands expressions; null until a value depends on it. */
  private volatile Boolean isExpanded;

  /** Uses the app's {@code nova-kms.client.*} settings, from any of its config sources. */
  public NovaKmsConfigSource() {
    this(new ConfiguredCluster(AppConfig.settings()));
  }

  NovaKmsConfigSource(Supplier<NovaKms> cluster) {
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
   * @throws IllegalStateException if the client has no settings, for the same reason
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
    return sharedRead(name, key.get())
        .map(stored -> protect(Secrets.plain(key.get(), stored).text()))
        .orElse(null);
  }

  /**
   * Returns what {@code name} would be without the sources above this one, in a form that ends the
   * search even if it is unset.
   */
  String finalValue(String name) {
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

  /** A read for each caller of a burst would fill the client's queue, and look like an outage. */
  private Optional<Value> sharedRead(String name, String key) {
    Reads reads = readsByName.computeIfAbsent(name, _ -> new Reads());
    long earlier = reads.started.get();
    try {
      reads.lock.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return lastValue(name, new Unavailable("the wait for " + name + " was interrupted", e));
    }
    try {
      if (reads.started.get() > earlier && reads.result != null) {
        return reads.result;
      }
      reads.started.incrementAndGet();
      reads.result = null;
      Optional<Value> value = read(name, key);
      if (!Thread.currentThread().isInterrupted()) {
        reads.result = value;
      }
      return value;
    } finally {
      reads.lock.unlock();
    }
  }

  private Optional<Value> read(String name, String key) {
    Optional<Away> recent =
        Stream.of(away, failedNames.get(name))
            .filter(earlier -> earlier != null && !earlier.until().hasPassed())
            .findFirst();
    if (recent.isPresent()) {
      return lastValue(name, recent.get().why());
    }
    try {
      Optional<Value> value = cluster.get().within(PATIENCE).get(key);
      known.put(name, value);
      return value;
    } catch (NovaKmsException e) {
      if (!isAnswer(e) && Thread.currentThread().isInterrupted()) {
        // An interrupt says nothing about the cluster, so other threads must still ask.
        return lastValue(name, e);
      }
      Away failure = new Away(e, Deadline.in(BETWEEN_TRIES));
      if (e instanceof Unavailable) {
        away = failure;
      } else {
        // This failure may concern only one key, and must not hide the others.
        failedNames.put(name, failure);
      }
      if (isAnswer(e)) {
        known.remove(name);
      }
      Optional<Value> last = lastValue(name, e);
      Warning.LAST_VALUE.log(name, e.getMessage());
      return last;
    }
  }

  /** A refusal is an answer, and so is the Capsule runtime's unproven report of an absence. */
  private static boolean isAnswer(NovaKmsException failure) {
    return !(failure instanceof Unavailable || failure instanceof Undecided)
        || failure.getCause() instanceof NoSuchElementException;
  }

  private Optional<Value> lastValue(String name, NovaKmsException failure) {
    return Optional.ofNullable(known.get(name)).orElseThrow(() -> failure);
  }
}
