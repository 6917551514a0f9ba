package io.novakms.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A password or token that is read when it is first needed, and kept until a service rejects it.
 * Logins therefore continue during an outage of the cluster, and a new secret can be stored before
 * the service accepts it. Safe for use by many threads, which share each read. An interrupt ends
 * only the call of the interrupted thread.
 */
public final class CachedSecret {
  private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

  private final Supplier<Value> source;
  private final LongSupplier nanoTime;

  private final ReentrantLock reading = new ReentrantLock();

  private volatile String current;
  private NovaKmsException failure;
  private long nextRead;

  /**
   * Creates the cache without calling the cluster.
   *
   * @param source reads the secret, such as {@code () -> kms.secret("db.password")}. Its deadline
   *     limits how long callers wait
   */
  public CachedSecret(Supplier<Value> source) {
    this(source, System::nanoTime);
  }

  CachedSecret(Supplier<Value> source, LongSupplier nanoTime) {
    this.source = Objects.requireNonNull(source, "source");
    this.nanoTime = nanoTime;
    this.nextRead = nanoTime.getAsLong();
  }

  /**
   * Returns the secret as UTF-8 text.
   *
   * @throws NovaKmsException if no read has succeeded yet. The next is made after one second
   */
  public String text() {
    String known = current;
    return known != null ? known : replace(null);
  }

  /**
   * Returns the secret if it now differs from one that a service has rejected. However many logins
   * fail, this asks the cluster at most once a second.
   *
   * @throws NovaKmsException if the latest read failed. {@link #text} still returns the old secret
   */
  public Optional<String> replacementFor(String rejected) {
    Objects.requireNonNull(rejected, "rejected");
    return Optional.of(replace(rejected)).filter(text -> !text.equals(rejected));
  }

  /**
   * Always throws, as {@link Value#toString} does.
   *
   * @throws UnsupportedOperationException with a message that names {@link #text}
   */
  @Override
  public String toString() {
    throw new UnsupportedOperationException("use text() for the content of a CachedSecret");
  }

  private String replace(String rejected) {
    try {
      reading.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NovaKmsException.Unavailable("the wait for the secret was interrupted", e);
    }
    try {
      return readIfDue(rejected);
    } finally {
      reading.unlock();
    }
  }

  private String readIfDue(String rejected) {
    if (current != null && !current.equals(rejected)) {
      return current;
    }
    if (nanoTime.getAsLong() - nextRead >= 0) {
      try {
        current = source.get().text();
        failure = null;
      } catch (NovaKmsException e) {
        if (Thread.currentThread().isInterrupted()) {
          throw e;
        }
        failure = e;
      }
      // A successful first read must not delay the first replacement.
      if (rejected != null || failure != null) {
        nextRead = nanoTime.getAsLong() + PAUSE_NANOS;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return current;
  }
}
