package io.novakms.model;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * The result or the exception of one piece of work. It lets the operations of a batch fail
 * independently of each other.
 *
 * @param <T> the type of the result
 */
public final class Attempt<T> {
  private final T result;
  private final RuntimeException failure;

  private Attempt(T result, RuntimeException failure) {
    this.result = result;
    this.failure = failure;
  }

  /** Runs {@code work} now, and keeps what it returns or throws. */
  public static <T> Attempt<T> of(Supplier<T> work) {
    try {
      return new Attempt<>(work.get(), null);
    } catch (RuntimeException e) {
      return failed(e);
    }
  }

  /** Returns an attempt that ended with {@code failure}. */
  public static <T> Attempt<T> failed(RuntimeException failure) {
    return new Attempt<>(null, failure);
  }

  /** Returns the result; empty if the work failed or returned null. */
  public Optional<T> result() {
    return Optional.ofNullable(result);
  }

  /** Returns the result, or throws the exception with which the work ended. */
  public T get() {
    if (failure != null) {
      throw failure;
    }
    return result;
  }
}
