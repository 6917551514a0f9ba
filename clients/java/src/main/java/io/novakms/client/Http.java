package io.novakms.client;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** HTTP, each exchange bounded in time, and its answer in length. Safe for use by many threads. */
final class Http {
  /** The longest answer: a list of many keys. */
  private static final int MAX_ANSWER_BYTES = 64 << 20;

  /** The longest valid key, fully encoded. Servers refuse much longer URLs without a proof. */
  private static final int MAX_PARAMETER_CHARS = 3 * 2048;

  static {
    // Before the first HttpClient of this library, which makes the JDK read the property.
    new EnvironmentProxy(System.getenv()).allowPassword();
  }

  private static final Duration IDLE = Duration.ofSeconds(10);

  private final ClientHolder holder;

  /**
   * Runs blocking exchanges, so that the caller can bound all of one, including the DNS lookup and
   * the body. {@code sendAsync} would complete in the common pool: an app can exhaust that pool.
   */
  private final ThreadPoolExecutor exchanges =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          IDLE.toSeconds(),
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Http::daemon);

  /** A failure that lasts until someone changes a setting. */
  static final class Misconfigured extends IOException {
    private static final long serialVersionUID = 1L;

    Misconfigured(String message, Throwable cause) {
      super(message, cause);
    }
  }

  /** Uses the caller's client, and never closes it. */
  Http(HttpClient client) {
    this.holder = new ClientHolder(client);
  }

  /** Uses a client of its own. */
  Http(HttpClient.Builder builder) {
    this.holder = new ClientHolder(builder);
  }

  /**
   * Ends the threads and connections once their exchanges are over. A later exchange opens new
   * ones, because several clients may share one {@link Nodes} or {@link InstanceKeys}.
   */
  void release() {
    exchanges.setKeepAliveTime(0, TimeUnit.SECONDS);
    holder.release();
  }

  /** To other machines: over the proxy that the environment names, as enclaves have one. */
  static HttpClient.Builder client() {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        // Reading a response never blocks, so it needs no workers. Each hand-over between threads
        // costs system time, and much more while thousands of callers are parked.
        .executor(Runnable::run)
        .proxy(new Routes(new EnvironmentProxy(System.getenv())));
  }

  /**
   * Sends {@code request}.
   *
   * @throws NodeException with the code {@link NodeException#NO_ANSWER} where no whole answer came
   *     within {@code limit}
   */
  HttpResponse<byte[]> send(HttpRequest request, Duration limit) {
    return send(request, Deadline.in(limit));
  }

  /** Sends {@code request} within a limit that may change. */
  HttpResponse<byte[]> send(HttpRequest request, TimeLimit limit) {
    // Without the query: a key may tell something.
    return send(request, request.method() + " " + request.uri().getPath(), limit);
  }

  /** Sends {@code request}, which error messages call {@code label}. */
  HttpResponse<byte[]> send(HttpRequest request, String label, Duration limit) {
    return send(request, label, Deadline.in(limit));
  }

  private HttpResponse<byte[]> send(HttpRequest request, String label, TimeLimit limit) {
    if (exchanges.getKeepAliveTime(TimeUnit.SECONDS) == 0) {
      exchanges.setKeepAliveTime(IDLE.toSeconds(), TimeUnit.SECONDS);
    }
    return holder.lend(client -> send(client, request, label, limit));
  }

  private HttpResponse<byte[]> send(
      HttpClient client, HttpRequest request, String label, TimeLimit limit) {
    long start = System.nanoTime();
    if (Thread.currentThread().isInterrupted()) {
      throw NodeException.noAnswer(label + ": interrupted", null).beforeRequest();
    }
    URI url = request.uri();
    Optional<Routes> routes = routesOf(client);
    NetworkErrors errors = errors(label, routes, url);
    WatchedBody body = new WatchedBody(withProxyPassword(routes, request));
    Future<HttpResponse<byte[]>> answer =
        exchanges.submit(
            () -> {
              if (routes.isPresent()) {
                routes.get().prepare(url);
              }
              return client.send(
                  body.request(), head -> new BoundedBody(MAX_ANSWER_BYTES, limit::received));
            });
    try {
      HttpResponse<byte[]> response = await(answer, limit);
      Optional<String> refusal = errors.refusalIn(response);
      if (refusal.isPresent()) {
        throw errors.lasting(refusal.get(), null, !body.withdraw());
      }
      return response;
    } catch (ExecutionException e) {
      routes.ifPresent(known -> known.failed(url));
      throw errors.of(e.getCause(), !body.withdraw());
    } catch (TimeoutException e) {
      answer.cancel(true);
      routes.ifPresent(known -> known.failed(url));
      throw errors.late(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start), e);
    } catch (InterruptedException e) {
      answer.cancel(true);
      Thread.currentThread().interrupt();
      throw NodeException.noAnswer(label + ": interrupted", e);
    }
  }

  /** Returns the routes of a client that this library built. */
  static Optional<Routes> routesOf(HttpClient client) {
    return client.proxy().filter(Routes.class::isInstance).map(Routes.class::cast);
  }

  private static NetworkErrors errors(String label, Optional<Routes> routes, URI url) {
    try {
      return new NetworkErrors(label, routes.flatMap(known -> known.proxies().address(url)));
    } catch (IllegalArgumentException e) {
      throw new NetworkErrors(label, Optional.empty()).lasting(e.getMessage(), e, false);
    }
  }

  /** Runs {@code task} in a daemon thread. */
  void inBackground(Runnable task) {
    exchanges.execute(task);
  }

  private static <T> T await(Future<T> answer, TimeLimit limit)
      throws ExecutionException, InterruptedException, TimeoutException {
    while (true) {
      Duration wait = limit.nextWait();
      try {
        return answer.get(wait.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (wait.isZero()) {
          throw e;
        }
      }
    }
  }

  static Thread daemon(Runnable task) {
    Thread thread = new Thread(null, task, "nova-kms-client", 0, false);
    thread.setDaemon(true);
    return thread;
  }

  private static HttpRequest withProxyPassword(Optional<Routes> routes, HttpRequest request) {
    return routes
        .flatMap(known -> known.proxies().authorization(request.uri()))
        .map(
            value ->
                HttpRequest.newBuilder(request, (name, old) -> true)
                    .header("Proxy-Authorization", value)
                    .build())
        .orElse(request);
  }

  static boolean isSecure(URI url) {
    return url.getScheme().equalsIgnoreCase("https");
  }

  /** Returns the port of {@code url}, or else that of its scheme. */
  static int port(URI url) {
    int usual = isSecure(url) ? 443 : 80;
    return url.getPort() < 0 ? usual : url.getPort();
  }

  /** Encodes the value of a query parameter. */
  static String encoded(String value) {
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
      throw new IllegalArgumentException("a key must not contain half of a surrogate pair");
    }
    String encoded = URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
    if (encoded.length() > MAX_PARAMETER_CHARS) {
      throw new IllegalArgumentException("a key must have at most 2048 bytes of UTF-8");
    }
    return encoded;
  }

  /** Rejects a URL that cannot be called. The message omits it, since it may hold an API key. */
  static void requireWebUrl(URI url, String what) {
    if (url.getHost() == null || !String.valueOf(url.getScheme()).matches("(?i)https?")) {
      throw new IllegalArgumentException(
          "the URL of " + what + " must start with http:// or https:// and name a host");
    }
  }
}
