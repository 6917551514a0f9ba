package io.novakms.admin;

import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What an {@link AdminOperation} does and returns.
 *
 * @param result how JMX and JSON show the result
 * @param summary summarizes the result for the audit event, and must not name an app's key
 */
record Action<R>(Work<R> work, Shown<R> result, Function<R, String> summary) {

  /** The work of an operation, which may wait for a bounded time. */
  interface Work<R> {
    R run(Arguments given) throws InterruptedException;
  }

  /** Returns the result as a value of its open type, and gives {@code done} its audit detail. */
  Object run(Arguments given, Consumer<String> done) throws InterruptedException {
    R outcome = work.run(given);
    Object value = result.value().apply(outcome);
    done.accept(summary.apply(outcome) + given.consent());
    return value;
  }
}
