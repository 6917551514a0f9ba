package io.novakms.client;

import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.ByteBuffer;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tells whether the HTTP client has begun to write a request's body, without which no server can
 * carry out a write. The type of an exception can't tell that: a server can cause an {@code
 * SSLHandshakeException} or a 407 after it has read the whole request. Safe for use by many
 * threads.
 */
final class WatchedBody {
  private enum State {
    UNREAD,
    READ,
    WITHDRAWN
  }

  private final AtomicReference<State> state = new AtomicReference<>(State.UNREAD);
  private final HttpRequest request;

  WatchedBody(HttpRequest original) {
    BodyPublisher body = original.bodyPublisher().orElseGet(BodyPublishers::noBody);
    if (body.contentLength() == 0) {
      state.set(State.READ);
      request = original;
    } else {
      request =
          HttpRequest.newBuilder(original, (name, value) -> true)
              .method(original.method(), watched(body))
              .build();
    }
  }

  /** Returns the request to send. */
  HttpRequest request() {
    return request;
  }

  /**
   * Returns whether no byte of the body was written, and then ensures that none will be. It returns
   * false for a request without a body.
   */
  boolean withdraw() {
    return state.compareAndExchange(State.UNREAD, State.WITHDRAWN) != State.READ;
  }

  private BodyPublisher watched(BodyPublisher body) {
    Flow.Publisher<ByteBuffer> unlessWithdrawn =
        subscriber -> {
          boolean isWithdrawn =
              state.compareAndExchange(State.UNREAD, State.READ) == State.WITHDRAWN;
          (isWithdrawn ? BodyPublishers.noBody() : body).subscribe(subscriber);
        };
    return BodyPublishers.fromPublisher(unlessWithdrawn, body.contentLength());
  }
}
