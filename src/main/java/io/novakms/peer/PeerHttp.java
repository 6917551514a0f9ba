package io.novakms.peer;

import io.novakms.config.KmsConfig;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.ToIntFunction;

/**
 * Carries HTTP to peers, as bytes; {@link PeerClient} authenticates and interprets them. Every
 * request ends by itself within its time, and no answer takes more memory than its limit. Safe for
 * use by many threads.
 */
public interface PeerHttp extends AutoCloseable {
  /** Opens transports. */
  @FunctionalInterface
  interface Factory {
    /**
     * A transport to all peers; sends nothing yet.
     *
     * @param settings the time-out of a connection, and further authorities for TLS
     * @param policy which addresses may be connected to
     * @throws IllegalArgumentException where the file of authorities is of no use
     */
    PeerHttp open(KmsConfig.Peers settings, UrlPolicy policy);
  }

  /**
   * A request.
   *
   * @param method the HTTP method
   * @param url where it goes: absolute, {@code http} or {@code https}
   * @param headers by name, one value each
   * @param body empty for a GET
   */
  record Request(String method, URI url, Map<String, String> headers, Optional<byte[]> body) {
    /** Takes a copy of the headers that can't change. */
    public Request {
      headers = Collections.unmodifiableMap(new TreeMap<>(headers));
    }

    /** Creates a POST if there is a body, and otherwise a GET. */
    public Request(URI url, Map<String, String> headers, Optional<byte[]> body) {
      this(body.isPresent() ? "POST" : "GET", url, headers, body);
    }

    /** A GET that wants JSON. */
    public static Request get(URI url) {
      return new Request(url, Map.of("accept", "application/json"), Optional.empty());
    }
  }

  /**
   * The status and the headers of an answer.
   *
   * @param status the HTTP status
   * @param headers by name, in whatever case they came
   */
  record Head(int status, Map<String, List<String>> headers) {
    /** The status of an answer that is no refusal. */
    public static final int OK = 200;

    /** Takes a copy of the headers that can't change and knows no case. */
    public Head {
      Map<String, List<String>> copy = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
      headers.forEach((name, values) -> copy.put(name, List.copyOf(values)));
      headers = Collections.unmodifiableMap(copy);
    }

    /** The first value of a header, whatever the case of its name. */
    public Optional<String> header(String name) {
      return headers.getOrDefault(name, List.of()).stream().findFirst();
    }
  }

  /**
   * An answer as it came.
   *
   * @param roundTrip the time from sending the request on an open connection to the answer's head
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Answer(Head head, byte[] body, Optional<Duration> roundTrip) {
    /** Creates an answer whose round trip was not measured. */
    public Answer(Head head, byte[] body) {
      this(head, body, Optional.empty());
    }

    /** The HTTP status. */
    public int status() {
      return head.status();
    }

    /**
     * The body of an answer with status 200.
     *
     * @throws PeerException of fault REFUSED where the status is another
     */
    byte[] okBody() {
      if (status() != Head.OK) {
        throw PeerException.refused(status(), PeerJson.code(PeerJson.error(body)));
      }
      return body;
    }
  }

  /**
   * Sends one request, which does not block the caller.
   *
   * @param time for all of it: look-up of the host, connection, and body included
   * @param limit from the answer's head, how many bytes of body to read at most; may throw a {@link
   *     PeerException}, and no body is read then
   * @return the answer, whatever its status; or a failure with a bare {@link PeerException}.
   *     Cancelling it closes the connection
   */
  CompletableFuture<Answer> send(Request request, Duration time, ToIntFunction<Head> limit);

  /**
   * Sends one request, and reports its progress if this transport can observe it.
   *
   * @param moved receives the length of each piece of a body that was written or read
   */
  default CompletableFuture<Answer> send(
      Request request, Duration time, ToIntFunction<Head> limit, LongConsumer moved) {
    return send(request, time, limit);
  }

  /** Releases its resources; requests under way end by their time-out. */
  @Override
  void close();
}
