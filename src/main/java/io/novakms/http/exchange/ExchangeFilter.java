package io.novakms.http.exchange;

import io.novakms.auth.CallerAuthentication;
import io.novakms.auth.ChannelRoute;
import io.novakms.auth.ClientAddress;
import io.novakms.auth.ClientAddressResolver;
import io.novakms.auth.RateLimitedException;
import io.novakms.auth.RateLimits;
import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.http.exchange.MemoryBudget.Reservation;
import io.novakms.http.message.Errors;
import io.novakms.http.message.FaultMapper;
import io.novakms.metrics.ExchangeFailure;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.wiring.World;
import io.novakms.wiring.server.LockWatchdog;
import io.novakms.wiring.server.ServerSupport;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.servlet.AsyncContext;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpFilter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps a request from holding a thread while its client is waited for: reads the body first, has
 * the request handled with its body and its answer in memory, and then writes the answer. What has
 * arrived already is read at once, so that the usual request is dispatched once. On Payara a
 * bounded number of threads waits for what has not, see {@link AwaitedBodies}. A route that may
 * wait for other members or the disk continues on a virtual thread, see {@link Deferral}.
 */
public class ExchangeFilter extends HttpFilter {
  /** The request attribute in which a later filter leaves the request's {@link LogContext}. */
  public static final String LOG_CONTEXT = "io.novakms.http.log-context";

  private static final long serialVersionUID = 1L;
  private static final System.Logger LOG = LogContext.logger("io.novakms.http");
  private static final String PEERS = "/sync";
  private static final String NONCES = "/nonce";
  private static final String WILDFLY_DEPLOYMENT_STOPPED = "UT010051:";

  /**
   * The probes of MicroProfile Health, where the server has them on the application's port, and the
   * node's own. They are answered however much others ask for: where they fail, healthy nodes are
   * restarted, or are asked no more. They take no body, and their answers are short.
   */
  private static final String PROBES = "/health";

  /** How much of an answer may wait outside of the memory that is reserved for it. */
  private static final int MOST_QUEUED = 32_768;

  /** Only a last resort: every wait of a route has a shorter limit. */
  private static final Duration MAX_DEFERRAL = Duration.ofMinutes(30);

  private static final Duration MAX_WAIT_AT_STOP = Duration.ofSeconds(5);

  private final transient Set<CompletableFuture<Void>> deferred = ConcurrentHashMap.newKeySet();
  private final transient VirtualThreads threads = new VirtualThreads();
  private final transient AwaitedBodies awaited = new AwaitedBodies();
  private final transient ConnectionTurns turns = new ConnectionTurns();
  @Inject private transient Provider<KmsConfig> config;
  @Inject private transient Provider<MemoryBudget> budget;
  @Inject private transient Provider<ClientAddressResolver> clients;
  @Inject private transient Provider<CallerAuthentication> callers;
  @Inject private transient Provider<RateLimits> limited;
  @Inject private transient Provider<NodeMetrics> metrics;
  @Inject private transient Provider<LockWatchdog> locks;
  @Inject private transient Provider<World> world;
  private transient Optional<ConnectionMethods> methods = Optional.empty();

  /** Runs in a container, after all that is injected. */
  @Inject
  void keepBeans(ServerSupport support) {
    methods = Optional.of(new ConnectionMethods(support));
    config = new Lazy<>(config);
    budget = new Lazy<>(budget);
    clients = new Lazy<>(clients);
    metrics = new Lazy<>(metrics);
    limited = new Lazy<>(limited);
    world = new Lazy<>(world);
    VirtualThreads.ensureCarriers();
  }

  @Override
  protected void doFilter(
      HttpServletRequest request, HttpServletResponse response, FilterChain rest)
      throws IOException {
    Optional<Exchange> known = Exchange.of(request);
    if (known.isPresent()) {
      // The body has arrived meanwhile.
      handle(known.get(), request, response, rest);
      return;
    }
    methods.ifPresent(ofServer -> ofServer.checkOnce(request));
    ClientAddress client = RequestClient.resolve(request, clients.get());
    Exchange exchange = begin(request);
    InputStream body =
        RequestBody.isIn(request) ? Connections.bodyOf(request) : InputStream.nullInputStream();
    boolean isHere;
    try {
      if (!isOf(PROBES, request)) {
        count(exchange, client);
      }
      isHere = receive(exchange, body, client, request, response);
    } catch (KmsException full) {
      if (RequestBody.isIn(request)) {
        exchange.body().leaveUnread();
      }
      exchange.memory().waitForClient();
      answer(exchange, request, response, noRoom(full, request, response));
      return;
    }
    if (isHere) {
      handle(exchange, request, response, rest);
    }
  }

  private static void count(Exchange exchange, ClientAddress client) {
    if (client.isShared()) {
      exchange.memory().ofSharedAddress(client.site(), exchange::cut);
    } else {
      exchange.memory().ofClient(client.site());
    }
  }

  private Exchange begin(HttpServletRequest request) {
    boolean ofPeers = isOf(PEERS, request);
    Reservation memory = budget.get().begin(ofPeers);
    memory.attachTo(request);
    long limit =
        ofPeers ? config.get().sync().maxPayloadBytes() : config.get().http().maxBodyBytes();
    return new Exchange(request, memory, RequestBody.of(request, limit, memory));
  }

  /**
   * Reads the body, as far as the request has one that is wanted.
   *
   * @return whether the request can be handled now; else it is dispatched again, or over
   * @throws KmsException RATE_LIMITED or UNAVAILABLE where too many bodies are waited for
   */
  private boolean receive(
      Exchange exchange,
      InputStream in,
      ClientAddress client,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    RequestBody body = exchange.body();
    if (RequestBody.hasTwoLengths(request)) {
      body.leaveUnread();
      exchange.memory().waitForClient();
      Answer refused = Answer.error(HttpServletResponse.SC_BAD_REQUEST, request, response);
      answer(exchange, request, response, refused);
      return false;
    }
    if (RequestBody.isChunked(request)) {
      // Payara hides a length beside it: so nothing that a proxy took for another request follows.
      response.setHeader("Connection", "close");
    }
    if (!RequestBody.isIn(request) || body.isUnwanted(request)) {
      return true;
    }
    // A known caller must not compete with unauthenticated callers for the memory of a long body.
    boolean isLong = request.getContentLengthLong() > HeldBytes.PIECE && !isOf(PROBES, request);
    Optional<Wallet> known = isLong ? countAsKnown(exchange, client, request) : Optional.empty();
    if (!readArrived(exchange, in)) {
      return false;
    }
    if (body.isDone()) {
      return true;
    }
    if (isOf(PROBES, request)) {
      body.leaveUnread();
      return true;
    }
    if (!isLong) {
      known = countAsKnown(exchange, client, request);
    }
    exchange.memory().waitForClient();
    Duration time =
        times(request)
            .forBody(request.getContentLengthLong(), () -> knownCaller(request).isPresent());
    if (!Connections.isOfPayara(request)) {
      BodyReader.start(exchange, request, response, time, () -> countFailure(ExchangeFailure.BODY));
      return false;
    }
    boolean inTime =
        awaited.read(
            exchange,
            in,
            known.isPresent() ? known.get() : client.site(),
            client.isShared() && known.isEmpty(),
            time);
    if (!inTime) {
      countFailure(ExchangeFailure.BODY);
    }
    return inTime;
  }

  /**
   * Moves a request from a shared address to its caller's own share, if this node knows the caller,
   * and returns that caller.
   */
  private Optional<Wallet> countAsKnown(
      Exchange exchange, ClientAddress client, HttpServletRequest request) {
    Optional<Wallet> known = client.isShared() ? knownCaller(request) : Optional.empty();
    known.ifPresent(exchange.memory()::ofKnown);
    return known;
  }

  private Optional<Wallet> knownCaller(HttpServletRequest request) {
    Optional<ChannelRoute> route =
        ChannelRoute.parse(request.getMethod(), request.getRequestURI(), request.getQueryString());
    return callers
        .get()
        .recognize(request::getHeader, route)
        .filter(limited.get().known()::contains);
  }

  private Answer noRoom(
      KmsException why, HttpServletRequest request, HttpServletResponse response) {
    countFailure(
        why instanceof RateLimitedException ? ExchangeFailure.SHARE : ExchangeFailure.MEMORY);
    return Answer.noRoom(why, request, response);
  }

  /** Reads what is here already; returns whether the client still is, too. */
  private static boolean readArrived(Exchange exchange, InputStream in) {
    try {
      exchange.body().readArrived(in);
      return true;
    } catch (IOException e) {
      exchange.cut();
      return false;
    }
  }

  private static boolean isOf(String route, HttpServletRequest request) {
    String path =
        request.getServletPath() + (request.getPathInfo() == null ? "" : request.getPathInfo());
    return path.equals(route) || path.startsWith(route + "/");
  }

  private void handle(
      Exchange exchange, HttpServletRequest request, HttpServletResponse response, FilterChain rest)
      throws IOException {
    exchange.memory().stopWaitingForClient();
    if (!Connections.isOfPayara(request) || isProbeOfFlood(request)) {
      // Before the rest: a servlet that does not support it would forbid it.
      request.startAsync(request, response);
    }
    ReceivedRequest received = new ReceivedRequest(request, exchange.body());
    HeldBytes body = new HeldBytes(exchange.memory(), Integer.MAX_VALUE);
    CapturedResponse captured = new CapturedResponse(response, body, Answer.isWithoutBody(request));
    try {
      rest.doFilter(received, captured);
      if (exchange.deferral().isPresent()) {
        suspend(exchange, new DetachedRequest(received), request, response);
        return;
      }
      noteFault(request);
    } catch (Exception | Error e) {
      if (isDeploymentStopped(e)) {
        captured.sendError(HttpServletResponse.SC_SERVICE_UNAVAILABLE);
      } else {
        logFault(request, e);
        locks.get().note(e, threads::running);
        captured.sendError(HttpServletResponse.SC_INTERNAL_SERVER_ERROR);
      }
    }
    answer(exchange, request, response, handled(exchange, captured, request, response));
  }

  private void noteFault(HttpServletRequest request) {
    if (request.getAttribute(FaultMapper.FAULT) instanceof Throwable fault) {
      locks.get().note(fault, threads::running);
    }
  }

  /** Hands the deferred route to a virtual thread, which touches nothing of the server. */
  private void suspend(
      Exchange exchange,
      DetachedRequest copy,
      HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    LogContext log = (LogContext) request.getAttribute(LOG_CONTEXT);
    exchange.queueAtMost(MOST_QUEUED);
    AnswerWriter writer =
        AnswerWriter.of(exchange, async(request, response), MAX_DEFERRAL, this::answerWasLate);
    Suspended suspended = new Suspended(exchange, copy, response, writer, times(request));
    deferred.add(exchange.released());
    exchange.released().thenRun(() -> deferred.remove(exchange.released()));
    exchange.retainMemory();
    Supplier<Response> route = () -> exchange.deferral().orElseThrow().answer(copy);
    try {
      threads.start(() -> log.run(() -> respond(suspended, route)));
    } catch (KmsException busy) {
      countFailure(ExchangeFailure.MEMORY);
      respond(suspended, () -> Errors.answer(busy));
    }
  }

  /** Prepares everything first, so that the server's response is used as briefly as possible. */
  private void respond(Suspended to, Supplier<Response> route) {
    Exchange exchange = to.exchange();
    try {
      Response result = route.get();
      noteFault(to.request());
      Answer answer = Answer.ofEntity(result);
      exchange.body().drop();
      exchange.memory().handled(answer.length());
      boolean isDelayed =
          isPaced(exchange, RequestClient.of(to.request()), false, result.getStatus());
      to.writer().limitTo(to.times().forResponse(answer.length()), world.get().scheduler());
      to.writer().resume(() -> to.send(result, answer, isDelayed));
    } catch (RuntimeException | Error e) {
      LOG.log(Level.ERROR, "a request failed", e);
      locks.get().note(e, threads::running);
      to.writer().cut();
    } finally {
      exchange.releaseMemory();
    }
  }

  /** Waits briefly for the responses of deferred routes, for which the server does not wait. */
  @Override
  public void destroy() {
    CompletableFuture.allOf(deferred.toArray(CompletableFuture<?>[]::new))
        .completeOnTimeout(null, MAX_WAIT_AT_STOP.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  /** Returns the answer of a handled request, and frees the memory that only its route needed. */
  private Answer handled(
      Exchange exchange,
      CapturedResponse captured,
      HttpServletRequest request,
      HttpServletResponse response) {
    Answer answer =
        captured
            .body()
            .refusal()
            .map(why -> noRoom(why, request, response))
            .orElseGet(() -> Answer.of(captured, request, response));
    exchange.body().drop();
    if (!isOf(PROBES, request)) {
      exchange.memory().handled(answer.length());
    }
    return answer;
  }

  /**
   * Returns whether WildFly refused to pass the request on. It stops a deployment's filters and
   * servlets without waiting for running requests, and reports that with no type of its own.
   */
  private static boolean isDeploymentStopped(Throwable fault) {
    return fault instanceof ServletException
        && String.valueOf(fault.getMessage()).startsWith(WILDFLY_DEPLOYMENT_STOPPED);
  }

  /** Logs in the request's context, which adds its id and limits repeated lines. */
  private static void logFault(HttpServletRequest request, Throwable fault) {
    Runnable log = () -> LOG.log(Level.ERROR, "a request failed", fault);
    if (request.getAttribute(LOG_CONTEXT) instanceof LogContext context) {
      context.run(log);
    } else {
      log.run();
    }
  }

  private void answer(
      Exchange exchange, HttpServletRequest request, HttpServletResponse response, Answer answer)
      throws IOException {
    boolean ofPayara = Connections.isOfPayara(request);
    boolean yields =
        ofPayara && request.isAsyncSupported() && turns.endsTurn(request.getRemotePort());
    UnsentAnswer unsent = new UnsentAnswer(answer, yields || exchange.body().isLeftUnread());
    boolean isDelayed = isDelayed(exchange, request, response.getStatus());
    if (ofPayara && !isDelayed && isDoneAtOnce(exchange, request, response, unsent, yields)) {
      return;
    }
    Duration time = times(request).forResponse(answer.length());
    AnswerWriter writer =
        AnswerWriter.of(exchange, async(request, response), time, this::answerWasLate);
    if (isDelayed) {
      writer.sendDelayed(unsent);
    } else {
      writer.resume(() -> writer.send(unsent));
    }
  }

  private static AsyncContext async(HttpServletRequest request, HttpServletResponse response) {
    return request.isAsyncStarted()
        ? request.getAsyncContext()
        : request.startAsync(request, response);
  }

  private void answerWasLate() {
    countFailure(ExchangeFailure.ANSWER);
  }

  /**
   * Counts a health probe on Payara, and returns whether to delay it. Payara's servlet for probes
   * forbids waiting afterwards, so this must be decided before the status is known.
   */
  private boolean isProbeOfFlood(HttpServletRequest request) {
    return isOf(PROBES, request) && !limited.get().pace().admits(RequestClient.of(request));
  }

  /** Decides whether the response has to wait; see {@link Pacing}. */
  private boolean isDelayed(Exchange exchange, HttpServletRequest request, int status) {
    if (Connections.isOfPayara(request) && isOf(PROBES, request)) {
      return request.isAsyncStarted();
    }
    if (!request.isAsyncStarted() && !request.isAsyncSupported()) {
      return false;
    }
    return isPaced(exchange, RequestClient.of(request), isOf(NONCES, request), status);
  }

  private boolean isPaced(Exchange exchange, ClientAddress client, boolean isNonce, int status) {
    // Only the responses to authenticated callers are covered.
    boolean isDelayed =
        exchange.memory().coversAnswer()
            ? exchange.memory().isOverload()
            : Pacing.delays(limited.get().pace(), client, isNonce, status);
    if (isDelayed && status >= HttpServletResponse.SC_BAD_REQUEST) {
      // A refusal is short. It must not take the place of an app's request from the same address.
      exchange.memory().close();
    }
    return isDelayed;
  }

  /**
   * Writes what the client takes now, which on Payara can be found out without a listener. So the
   * usual request is never asynchronous there, and the connection's next one begins when the stack
   * of this one is gone.
   *
   * @param yields whether the next one is to wait behind those of other connections
   * @return whether nothing is left to do for the request
   */
  private static boolean isDoneAtOnce(
      Exchange exchange,
      HttpServletRequest request,
      HttpServletResponse response,
      UnsentAnswer answer,
      boolean yields) {
    exchange.queueAtMost(MOST_QUEUED);
    try {
      boolean isTaken = answer.writeWhileReady(response.getOutputStream());
      if (request.isAsyncSupported() && (yields || !isTaken)) {
        return false;
      }
      if (isTaken) {
        exchange.end();
        if (exchange.body().isLeftUnread()) {
          exchange.endConnection();
        }
        return true;
      }
      // A servlet of the server's own, such as that for health, has forbidden to wait.
    } catch (IOException | RuntimeException e) {
      // The client has ended the connection.
    }
    exchange.cut();
    return true;
  }

  private ClientTimes times(HttpServletRequest request) {
    return new ClientTimes(config.get().http().exchange(), isOf(PEERS, request));
  }

  private void countFailure(ExchangeFailure cause) {
    metrics.get().exchanges().add(cause);
  }
}
