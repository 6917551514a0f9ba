package io.novakms.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.novakms.model.Ticker;
import java.time.Duration;

/**
 * Creates caches of a bounded size. They evict on the calling thread, because the JVM's common pool
 * belongs to the server, and they measure time with the node's ticker.
 */
public final class Caches {
  private Caches() {}

  /** Returns a cache of at most {@code size} entries, which do not expire. */
  public static <K, V> Cache<K, V> bounded(int size) {
    return Caffeine.newBuilder().maximumSize(size).executor(Runnable::run).build();
  }

  /** Returns a cache whose entries expire {@code ttl} after they were written. */
  public static <K, V> Cache<K, V> expiring(int size, Duration ttl, Ticker ticker) {
    return timed(size, ticker).expireAfterWrite(ttl).build();
  }

  /** Returns the builder of a cache whose entries expire once they are unused for {@code time}. */
  public static Caffeine<Object, Object> whileUsed(int size, Duration time, Ticker ticker) {
    return timed(size, ticker).expireAfterAccess(time);
  }

  private static Caffeine<Object, Object> timed(int size, Ticker ticker) {
    return Caffeine.newBuilder().maximumSize(size).ticker(ticker::nanos).executor(Runnable::run);
  }
}
