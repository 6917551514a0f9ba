package io.novakms.client;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The results of a {@link NovaKms#batch batch}. Each operation succeeded or failed by itself. */
public final class Results {
  private final List<Operation<?>> operations;
  private final Map<Operation<?>, Object> values = new IdentityHashMap<>();
  private final Map<Operation<?>, NovaKmsException> failures = new IdentityHashMap<>();

  /** Rejects a batch whose outcome would depend on the order of its operations. */
  Results(List<? extends Operation<?>> operations) {
    this.operations = List.copyOf(operations);
    Map<String, Operation<?>> byKey = new HashMap<>();
    for (Operation<?> operation : this.operations) {
      Operation<?> other = operation.storedKey().map(key -> byKey.put(key, operation)).orElse(null);
      if (other != null && (other.isWrite() || operation.isWrite())) {
        throw new IllegalArgumentException(
            "a batch has no order, so it must not contain both "
                + (other + " and " + operation)
                + "; send them in separate calls");
      }
    }
  }

  /**
   * Returns the result of one operation of the batch.
   *
   * @throws NovaKmsException the exception that the single call would have thrown
   * @throws IllegalArgumentException if this very object was not in the batch
   */
  @SuppressWarnings("unchecked")
  public <T> T get(Operation<T> operation) {
    Optional<NovaKmsException> failure = failure(operation);
    if (failure.isPresent()) {
      throw failure.get();
    }
    return (T) values.get(operation);
  }

  /** Returns why {@code operation} failed, or empty if it succeeded. */
  public Optional<NovaKmsException> failure(Operation<?> operation) {
    if (!values.containsKey(operation) && !failures.containsKey(operation)) {
      throw new IllegalArgumentException(
          operation + " was not in the batch; pass the same object that the batch was given");
    }
    return Optional.ofNullable(failures.get(operation));
  }

  /** Returns the operations that failed, in the order of the batch. */
  public List<Operation<?>> failed() {
    return operations.stream().filter(failures::containsKey).toList();
  }

  <T> void record(Operation<T> operation, Supplier<T> result) {
    try {
      values.put(operation, result.get());
    } catch (NovaKmsException e) {
      failures.put(operation, e);
    }
  }

  void fail(Operation<?> operation, NovaKmsException failure) {
    failures.put(operation, failure);
  }

  /** Makes the single call that {@code operation} stands for. */
  <T> void call(Operation<T> operation, NovaKms kms) {
    record(operation, () -> operation.callOn(kms));
  }
}
