package io.novakms.http.exchange;

import jakarta.inject.Provider;

/**
 * A bean that is there once, looked up when it is first needed: a container's own provider searches
 * its contexts at each call. Safe for use by many threads.
 *
 * @param <T> its type
 */
public final class Lazy<T> implements Provider<T> {
  private final Provider<T> container;
  private volatile T bean;

  /** What {@code container} gives; it is asked until it has given something. */
  public Lazy(Provider<T> container) {
    this.container = container;
  }

  @Override
  public T get() {
    if (bean == null) {
      bean = container.get();
    }
    return bean;
  }
}
