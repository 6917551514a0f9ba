package io.novakms.http.exchange;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.Scheduler;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Writes an answer as its client takes it. One that is not taken in its time costs the client its
 * connection.
 */
final class AnswerWriter extends ExchangeListener implements WriteListener {
  private static final System.Logger LOG = LogContext.logger("io.novakms.http");

  private final AsyncContext async;
  private final ServletOutputStream out;
  private final Runnable late;
  private final BooleanSupplier isAborted;
  private final Executor completer;
  private final AtomicBoolean isCompleted = new AtomicBoolean();
  private volatile UnsentAnswer answer;
  private volatile Scheduler.Task deadline = () -> {};

  private AnswerWriter(Exchange exchange, AsyncContext async, Runnable late) throws IOException {
    super(exchange);
    this.async = async;
    this.out = async.getResponse().getOutputStream();
    this.late = late;
    this.isAborted = exchange.abortCheck();
    this.completer = exchange.completer();
  }

  /**
   * Takes over an asynchronous request. Must be called during its dispatch.
   *
   * @param time until the request must be complete
   * @param late told where it is not
   */
  static AnswerWriter of(Exchange exchange, AsyncContext async, Duration time, Runnable late)
      throws IOException {
    AnswerWriter writer = new AnswerWriter(exchange, async, late);
    async.setTimeout(time.toMillis());
    async.addListener(writer);
    return writer;
  }

  /**
   * Runs {@code task} on a thread that may use and complete the server's request, unless the
   * connection has ended. Any thread may call this.
   */
  void resume(Runnable task) {
    if (!mayContinue()) {
      return;
    }
    try {
      completer.execute(
          () -> {
            if (mayContinue()) {
              task.run();
            }
          });
    } catch (RejectedExecutionException e) {
      cut();
    }
  }

  /** Starts to write {@code unsent}, from a task of {@link #resume}. */
  void send(UnsentAnswer unsent) {
    answer = unsent;
    listen();
  }

  /** Starts to write {@code unsent} after {@link Pacing#DELAY}. */
  void sendDelayed(UnsentAnswer unsent) {
    CompletableFuture.delayedExecutor(Pacing.DELAY.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
        .execute(() -> resume(() -> send(unsent)));
  }

  /** Shortens the client's time. Servers refuse a new time-out after the dispatch. */
  void limitTo(Duration time, Scheduler scheduler) {
    deadline =
        scheduler.after(
            time,
            () -> {
              if (mayContinue()) {
                late.run();
                cut();
              }
            });
  }

  /** Ends the connection, unless the server may already have reused the request. */
  void cut() {
    if (mayContinue() && end()) {
      exchange().cut();
      // Payara cancels the request itself.
      if (!isAborted.getAsBoolean()) {
        completeIfPossible();
      }
    }
  }

  private void completeIfPossible() {
    try {
      complete();
    } catch (IllegalStateException e) {
      // The server has already ended the request.
    }
  }

  private void listen() {
    try {
      out.setWriteListener(this);
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  /**
   * Ends the connection because the server has refused the response. Servers also do that if the
   * client has just left, so the log gets no stack trace, with which anyone could fill it.
   */
  void fail(RuntimeException cause) {
    LOG.log(
        mayContinue() ? Level.INFO : Level.DEBUG,
        "a response could not be sent, so its connection is closed: {0}",
        cause.toString());
    cut();
  }

  @Override
  public void onWritePossible() throws IOException {
    while (mayContinue() && out.isReady()) {
      if (!answer.writeNext(out)) {
        finish();
      }
    }
  }

  /**
   * Ends the exchange if its connection has broken off. Asked whether such a connection is ready,
   * Payara queues a callback, recycles the response, and prints a stack trace when the callback
   * runs.
   */
  private boolean mayContinue() {
    if (!isOver() && isAborted.getAsBoolean() && end()) {
      exchange().end();
    }
    return !isOver();
  }

  private void finish() {
    if (end()) {
      exchange().end();
      if (exchange().body().isLeftUnread()) {
        // Completing would wait for the rest of the body on WildFly.
        exchange().endConnection();
      }
      complete();
    }
  }

  @Override
  public void onError(Throwable fault) {
    if (end()) {
      exchange().end();
      complete();
    }
  }

  @Override
  public void onTimeout(AsyncEvent event) {
    if (end()) {
      late.run();
      // First the connection: completing waits for the client to read on Payara, in the one thread
      // that tells of time-outs.
      exchange().cut();
    }
    // Complete the request even if the client has left. Otherwise the server tries to send an error
    // page, and logs the failure.
    complete();
  }

  private void complete() {
    deadline.cancel();
    if (isCompleted.compareAndSet(false, true)) {
      async.complete();
    }
  }
}
