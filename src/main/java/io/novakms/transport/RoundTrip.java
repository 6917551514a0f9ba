package io.novakms.transport;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import okhttp3.Interceptor;
import okhttp3.Response;

/** The time from the first byte of a request to the head of its response. */
record RoundTrip(Duration time) {
  /**
   * Measures one exchange. As a network interceptor, it starts after the wait for a thread, the
   * look-up of the host, and the set-up of the connection, a proxy's tunnel and TLS.
   */
  static Response measure(Interceptor.Chain chain) throws IOException {
    long sent = System.nanoTime();
    Response response = chain.proceed(chain.request());
    RoundTrip measured = new RoundTrip(Duration.ofNanos(System.nanoTime() - sent));
    return response
        .newBuilder()
        .request(response.request().newBuilder().tag(RoundTrip.class, measured).build())
        .build();
  }

  /** Returns the time that {@link #measure} found for {@code response}. */
  static Optional<Duration> of(Response response) {
    return Optional.ofNullable(response.networkResponse())
        .map(received -> received.request().tag(RoundTrip.class))
        .map(RoundTrip::time);
  }
}
