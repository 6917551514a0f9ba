package io.novakms.transport;

import io.novakms.config.Egress;
import io.novakms.config.KmsConfig;
import io.novakms.model.AddressBlock;
import io.novakms.model.Scheduler;
import io.novakms.peer.AsyncDeadline;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.UrlPolicy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.function.ToIntFunction;
import okhttp3.Call;
import okhttp3.Callback;
import okhttp3.ConnectionPool;
import okhttp3.Dispatcher;
import okhttp3.Dns;
import okhttp3.HttpUrl;
import okhttp3.OkHttpClient;
import okhttp3.Response;
import okio.Buffer;
import okio.Source;

/**
 * Bounded HTTP to peers: every request ends by itself within its time, look-up, connection and body
 * included; no answer takes more memory than its limit; a connection is made only to addresses that
 * the policy accepts; no request is sent twice. What goes through a proxy is looked up there: then
 * the policy decides on hosts that are addresses, and the proxy's own on names.
 *
 * <p>A request under way takes a thread, of which there are {@value #AT_ONCE} at most; further
 * requests wait for one.
 */
public final class PeerHttpClient implements PeerHttp {
  private static final int AT_ONCE = 512;

  /** Below the time after which servers and proxies close an idle connection. */
  private static final int IDLE_SECONDS = 15;

  private static final int IDLE_CONNECTIONS = 256;

  private final ProxiedClient client;
  private final HostLookup lookup;
  private final ExecutorService lookupThreads;
  private final Scheduler scheduler;

  /**
   * Ready for requests.
   *
   * @param outbound the way out, and whom to trust
   * @param settings the time-out of a connection, that of a proxy included
   * @param policy which addresses may be connected to
   * @param scheduler measures the time of requests
   */
  public static PeerHttpClient open(
      Outbound outbound, KmsConfig.Peers settings, UrlPolicy policy, Scheduler scheduler) {
    return open(outbound, settings, policy, Dns.SYSTEM, scheduler);
  }

  /** Opens a client that connects to this machine, whatever the host of a URL is. */
  public static PeerHttpClient toLoopback(
      TrustedAuthorities tls, KmsConfig.Peers settings, Scheduler scheduler) {
    List<InetAddress> loopback = List.of(AddressBlock.parseAddress("127.0.0.1"));
    Outbound direct = new Outbound(Egress.DIRECT, tls);
    return open(direct, settings, new UrlPolicy(false, true), _ -> loopback, scheduler);
  }

  private static PeerHttpClient open(
      Outbound outbound,
      KmsConfig.Peers settings,
      UrlPolicy policy,
      Dns resolver,
      Scheduler scheduler) {
    ExecutorService threads = HostLookup.threads();
    HostLookup lookup = new HostLookup(policy, resolver, threads, settings.connectTimeout());
    return new PeerHttpClient(outbound, settings, lookup, threads, scheduler, AT_ONCE);
  }

  PeerHttpClient(
      Outbound outbound,
      KmsConfig.Peers settings,
      HostLookup lookup,
      ExecutorService threads,
      Scheduler scheduler,
      int atOnce) {
    ThreadFactory daemons = Thread.ofPlatform().name("nova-kms-peer-http").daemon().factory();
    // Bounded by the dispatcher: a request that ends starts the next one before its thread is free.
    ExecutorService requests =
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            daemons);
    Dispatcher dispatcher = new Dispatcher(requests);
    dispatcher.setMaxRequests(atOnce);
    dispatcher.setMaxRequestsPerHost(atOnce);
    ConnectionPool idle = new ConnectionPool(IDLE_CONNECTIONS, IDLE_SECONDS, TimeUnit.SECONDS);
    OkHttpClient direct =
        HttpClients.builder(settings.connectTimeout(), settings.requestTimeout(), idle)
            // Each call has its own limit. The wait for a response includes the time that a large
            // request needs to leave the socket's buffer.
            .readTimeout(Duration.ZERO)
            .writeTimeout(Duration.ZERO)
            .proxy(Proxy.NO_PROXY)
            .retryOnConnectionFailure(false)
            .dispatcher(dispatcher)
            .addNetworkInterceptor(RoundTrip::measure)
            .dns(lookup::addresses)
            .sslSocketFactory(outbound.tls().sockets(), outbound.tls().trust())
            .build();
    this.client = new ProxiedClient(outbound.egress(), direct, settings.connectTimeout());
    this.lookup = lookup;
    this.lookupThreads = threads;
    this.scheduler = scheduler;
  }

  @Override
  public CompletableFuture<Answer> send(Request request, Duration time, ToIntFunction<Head> limit) {
    return send(request, time, limit, bytes -> {});
  }

  @Override
  public CompletableFuture<Answer> send(
      Request request, Duration time, ToIntFunction<Head> limit, LongConsumer moved) {
    AsyncDeadline<Answer> steps = new AsyncDeadline<>(scheduler);
    return steps.result(
        steps.step(() -> exchange(request, time, limit, moved)),
        time,
        () -> new PeerException(Fault.TIMED_OUT, "it gave no complete answer in time"));
  }

  private CompletableFuture<Answer> exchange(
      PeerHttp.Request request, Duration time, ToIntFunction<Head> limit, LongConsumer moved) {
    Optional<PeerException> objection = lookup.objection(request.url());
    if (objection.isPresent()) {
      return CompletableFuture.failedFuture(objection.get());
    }
    Call call = client.newCall(translated(request, moved));
    call.timeout().timeout(time.toNanos(), TimeUnit.NANOSECONDS);
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    answer.whenComplete(
        (done, failure) -> {
          if (failure != null) {
            call.cancel();
          }
        });
    call.enqueue(new Exchange(answer, limit, moved, client.whyNoWay(call.request())));
    return answer;
  }

  private static okhttp3.Request translated(PeerHttp.Request request, LongConsumer moved) {
    okhttp3.Request.Builder translated =
        new okhttp3.Request.Builder()
            .url(HttpUrl.get(request.url().toString()))
            .header("Accept-Encoding", "identity");
    request.headers().forEach(translated::header);
    request
        .body()
        .ifPresent(body -> translated.method(request.method(), new OneShotBody(body, moved)));
    return translated.build();
  }

  /** Ends the threads that look up hosts; requests under way end by their time-out. */
  @Override
  public void close() {
    lookupThreads.shutdownNow();
    client.close();
  }

  /** One request under way. */
  private record Exchange(
      CompletableFuture<Answer> answer,
      ToIntFunction<Head> limit,
      LongConsumer moved,
      Optional<String> noWay)
      implements Callback {
    @Override
    public void onFailure(Call failed, IOException failure) {
      answer.completeExceptionally(HttpFailures.translate(failure, noWay));
    }

    @Override
    public void onResponse(Call call, Response response) {
      Answer complete;
      try (response) {
        complete = read(call, response);
      } catch (PeerException e) {
        answer.completeExceptionally(e.withStatus(response.code()));
        return;
      } catch (IOException e) {
        answer.completeExceptionally(HttpFailures.brokenOff(e).withStatus(response.code()));
        return;
      } catch (RuntimeException e) {
        answer.completeExceptionally(e);
        return;
      }
      // Only now, as the next request may begin with it, and can use this connection.
      answer.complete(complete);
    }

    private Answer read(Call call, Response response) throws IOException {
      try {
        Head head = new Head(response.code(), response.headers().toMultimap());
        int bytes = limit.applyAsInt(head);
        checkAnnounced(head, bytes);
        Buffer body = new Buffer();
        Source source = response.body().source();
        for (long read = 0; read >= 0; read = source.read(body, bytes + 1L - body.size())) {
          if (body.size() > bytes) {
            throw tooLarge(bytes);
          }
          moved.accept(read);
        }
        return new Answer(head, body.readByteArray(), RoundTrip.of(response));
      } catch (IOException | RuntimeException e) {
        // To close an answer alone would mean to read the rest of it first.
        call.cancel();
        throw e;
      }
    }

    private static void checkAnnounced(Head head, int limit) {
      long bytes;
      try {
        bytes = Long.parseLong(head.header("content-length").orElse("0").strip());
      } catch (NumberFormatException e) {
        bytes = -1;
      }
      if (bytes < 0) {
        throw new PeerException(Fault.GARBLED, "its response has an invalid length");
      }
      if (bytes > limit) {
        throw tooLarge(limit);
      }
    }

    private static PeerException tooLarge(long limit) {
      return new PeerException(
          Fault.TOO_LARGE, "its answer is larger than the limit of " + limit + " bytes");
    }
  }
}
