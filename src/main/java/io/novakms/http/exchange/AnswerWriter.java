package io.novakms.http.exchange;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Writes an answer as its client takes it. One that is not taken in its time costs the client its
 * connection.
 */
final class AnswerWriter extends ExchangeListener implements WriteListener {
  private final AsyncContext async;
  private final ServletOutputStream out;
  private final UnsentAnswer answer;
  private final Runnable late;
  private final BooleanSupplier isAborted;
  private final AtomicBoolean isCompleted = new AtomicBoolean();

  private AnswerWriter(Exchange exchange, AsyncContext async, UnsentAnswer answer, Runnable late)
      throws IOException {
    super(exchange);
    this.async = async;
    this.out = async.getResponse().getOutputStream();
    this.answer = answer;
    this.late = late;
    this.isAborted = exchange.abortCheck();
  }

  /**
   * Starts to write what is left of {@code answer}, and returns.
   *
   * @param isDelayed whether to begin only after {@link Pacing#DELAY}
   * @param time until all has to be taken
   * @param late told where it is not
   */
  static void start(
      Exchange exchange,
      AsyncContext async,
      UnsentAnswer answer,
      boolean isDelayed,
      Duration time,
      Runnable late)
      throws IOException {
    AnswerWriter writer = new AnswerWriter(exchange, async, answer, late);
    async.setTimeout(time.toMillis());
    async.addListener(writer);
    if (isDelayed) {
      CompletableFuture.delayedExecutor(Pacing.DELAY.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
          .execute(writer::resume);
    } else {
      exchange.whenMayComplete(writer::listen);
    }
  }

  private void resume() {
    if (!isOver()) {
      exchange().whenMayComplete(this::listen);
    }
  }

  private void listen() {
    if (mayContinue()) {
      try {
        out.setWriteListener(this);
      } catch (RuntimeException e) {
        // The connection has ended meanwhile.
        end();
        exchange().cut();
      }
    }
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
    if (isCompleted.compareAndSet(false, true)) {
      async.complete();
    }
  }
}
