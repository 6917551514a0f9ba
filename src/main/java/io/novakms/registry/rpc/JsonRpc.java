package io.novakms.registry.rpc;

import io.novakms.config.KmsConfig;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.registry.rpc.ChainListener.Outcome;
import io.novakms.registry.rpc.RpcResponse.Failure;
import io.novakms.registry.rpc.RpcTransport.RefusedException;
import io.novakms.registry.rpc.RpcTransport.UnreachableException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;

/**
 * JSON-RPC to the chain's node, in batches: one HTTP request for as many calls as the node takes at
 * once, and several in parallel for more. Every request is bounded in time and in size. Safe for
 * use by many threads.
 */
public final class JsonRpc implements AutoCloseable {
  /** An answer for 10,000 instances has some 15 MiB. */
  private static final long MAX_ANSWER_BYTES = 64L << 20;

  /**
   * What to call the node in messages. They reach the public status, so they don't tell where the
   * node is: the URL's host may be internal, and the rest of it often is a key.
   */
  public static final String NAME = "the chain (NODE_URL)";

  /** Into how many parts a batch goes that is too large. */
  private static final int PARTS = 4;

  private final String name;
  private final String host;
  private final RpcTransport http;
  private final Duration timeout;
  private final ProviderBatchLimit limit;
  private final ProviderRateLimit rateLimit;
  private final RetryAfter retryAfter;
  private final Scheduler scheduler;
  private final Ticker ticker;
  private final ChainListener listener;

  /**
   * A connection to one provider.
   *
   * @param name its name in messages, which may be public
   * @param url where it is
   */
  private JsonRpc(
      String name,
      URI url,
      KmsConfig.Chain config,
      RpcTransport.Factory transports,
      Scheduler scheduler,
      Ticker ticker,
      ChainListener listener) {
    this.name = name;
    this.host = ProviderNames.host(url);
    this.http = transports.to(url, config.timeout(), MAX_ANSWER_BYTES);
    this.timeout = config.timeout();
    this.limit = new ProviderBatchLimit(config.maxBatch(), ticker);
    this.rateLimit = new ProviderRateLimit(ticker);
    this.retryAfter = new RetryAfter(ticker);
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.listener = listener;
  }

  /**
   * A connection to each provider that {@code config} names. A single one is never named in
   * messages, since its host may be internal; of several, each is named by its host.
   */
  public static List<JsonRpc> toAll(
      KmsConfig.Chain config,
      RpcTransport.Factory transports,
      Scheduler scheduler,
      Ticker ticker,
      ChainListener listener) {
    List<String> names = ProviderNames.of(config.urls());
    List<JsonRpc> all = new ArrayList<>();
    for (URI url : config.urls()) {
      String name = names.get(all.size());
      all.add(new JsonRpc(name, url, config, transports, scheduler, ticker, listener));
    }
    return List.copyOf(all);
  }

  /** Measures the time of requests. */
  public Ticker ticker() {
    return ticker;
  }

  /** See {@link ProviderNames#domain}. */
  String domain() {
    return ProviderNames.domain(host);
  }

  /** What to call the provider in messages. */
  public String name() {
    return name;
  }

  /**
   * How long the provider wants to be left alone after {@code failure}; zero where it says none.
   */
  static Duration retryAfter(ChainException failure) {
    return failure.getCause() instanceof RefusedException refused
        ? refused.retryAfter()
        : Duration.ZERO;
  }

  /** Whether fewer calls at once may be answered where these failed. */
  static boolean mayBeTheSize(ChainException failure) {
    Throwable cause = failure.getCause();
    return cause instanceof RefusedException refused
        ? refused.mayBeTheSize()
        : cause instanceof InterruptedIOException
            || cause instanceof RpcCodec.BatchRefusedException;
  }

  /**
   * Whether what {@code failure} tells of may be over at once: a connection that broke, a server
   * that was busy. A time-out is not: there is no time for another.
   */
  static boolean mayPass(ChainException failure) {
    return switch (failure.getCause()) {
      case RefusedException refused -> refused.mayPass();
      case UnreachableException unreachable when unreachable.isLasting() -> false;
      case IOException broken -> outcome(broken) != Outcome.TIMED_OUT;
      case null, default -> false;
    };
  }

  /**
   * The answers to some calls.
   *
   * @param answers in the order of the calls
   * @param requests how many HTTP requests it took
   */
  public record Batch(List<RpcResponse> answers, int requests) {
    /** All of {@code batches} as one. */
    static Batch of(List<Batch> batches) {
      return new Batch(
          batches.stream().flatMap(batch -> batch.answers().stream()).toList(),
          batches.stream().mapToInt(Batch::requests).sum());
    }
  }

  /**
   * Makes all {@code calls}.
   *
   * @throws ChainException where the node can't be reached, does not answer in time, or answers
   *     with something else; an error that answers a single call is an answer
   */
  public Batch call(List<RpcCall> calls) {
    List<List<RpcCall>> parts = parts(calls, limit.calls());
    List<CompletableFuture<Batch>> others = parts.stream().skip(1).map(this::postLater).toList();
    List<Batch> batches = new ArrayList<>(parts.size());
    if (!parts.isEmpty()) {
      batches.add(post(parts.get(0)));
    }
    // Each request has its own time-out; this one is for a request that never starts.
    others.forEach(other -> batches.add(await(other, timeout.multipliedBy(2))));
    return Batch.of(batches);
  }

  /** {@code all} in order, in parts of {@code size}; the last may be smaller. */
  static <T> List<List<T>> parts(List<T> all, int size) {
    List<List<T>> parts = new ArrayList<>();
    for (int from = 0; from < all.size(); from += size) {
      parts.add(all.subList(from, Math.min(from + size, all.size())));
    }
    return parts;
  }

  /** Makes one call; see {@link #call(List)}. */
  public RpcResponse call(RpcCall call) {
    return call(List.of(call)).answers().get(0);
  }

  /** Makes one call that is answered with a number; see {@link #call(List)}. */
  public BigInteger quantity(RpcCall call) {
    return quantity(call(call));
  }

  /**
   * The number that {@code answer} holds.
   *
   * @throws ChainException where it is an error, or no number
   */
  public BigInteger quantity(RpcResponse answer) {
    try {
      return Quantity.parse(result(answer));
    } catch (UnreadableException e) {
      throw new ChainException(name + " gave a number that can't be read", e);
    }
  }

  /**
   * The result that {@code answer} holds.
   *
   * @throws ChainException where it is an error
   */
  public JsonNode result(RpcResponse answer) {
    return switch (answer) {
      case RpcResponse.Result result -> result.value();
      case Failure failure -> throw new ChainException(name + " gave " + failure.describe());
      case RpcResponse.Unknown unknown -> throw new ChainException(unknown.why());
    };
  }

  @Override
  public void close() {
    http.close();
  }

  private CompletableFuture<Batch> postLater(List<RpcCall> calls) {
    try {
      return CompletableFuture.supplyAsync(() -> post(calls), scheduler);
    } catch (RejectedExecutionException e) {
      throw new ChainException("this node is too busy to ask the chain, or shutting down", e);
    }
  }

  private <T> T await(CompletableFuture<T> work, Duration limit) {
    try {
      return scheduler.await(work, limit);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ChainException known ? known : failed(e.getCause());
    } catch (TimeoutException e) {
      throw new ChainException("this node is too busy to ask the chain", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw interrupted(e);
    }
  }

  /** Posts {@code calls}; in parts where the provider refuses so many at once. */
  private Batch post(List<RpcCall> calls) {
    try {
      return new Batch(withinQuota(send(calls)), 1);
    } catch (ChainException e) {
      if (calls.size() == 1 || !isBatchTooLarge(e)) {
        throw e;
      }
      return postInParts(calls, e);
    }
  }

  /** Some providers only throttle an exhausted account, so a partial answer still counts. */
  private List<RpcResponse> withinQuota(List<RpcResponse> answers) {
    if (answers.stream().allMatch(it -> it instanceof Failure f && f.isQuota())) {
      throw ProviderLimitException.quota(name, ((Failure) answers.get(0)).describeCode());
    }
    return answers;
  }

  private Batch postInParts(List<RpcCall> calls, ChainException refusal) {
    int size = Math.ceilDiv(calls.size(), PARTS);
    List<Batch> batches = new ArrayList<>(PARTS + 1);
    batches.add(new Batch(List.of(), 1));
    for (List<RpcCall> part : parts(calls, size)) {
      try {
        batches.add(post(part));
      } catch (ChainException e) {
        throw isBatchTooLarge(e) ? refusal : e;
      }
    }
    limit.took(size);
    return Batch.of(batches);
  }

  /** Whether the provider refused a batch as a whole, as nodes do that limit them. */
  private static boolean isBatchTooLarge(ChainException failure) {
    Throwable cause = failure.getCause();
    return cause instanceof RefusedException refused && refused.isTooLarge()
        || cause instanceof RpcCodec.BatchRefusedException;
  }

  /** How many calls may go into one request without being too many for the provider. */
  int atOnce() {
    return rateLimit.atOnce();
  }

  /** Blocks for {@code time}. */
  public void pause(Duration time) {
    if (!time.isPositive()) {
      return;
    }
    CompletableFuture<Void> over = new CompletableFuture<>();
    Scheduler.Task task = scheduler.after(time, () -> over.complete(null));
    try {
      await(over, time.plus(timeout));
    } finally {
      task.cancel();
    }
  }

  /**
   * Waits out a short {@code Retry-After}, because a failure would make the caller split batches.
   */
  private void awaitRetryAfter() {
    Optional<RefusedException> pending = retryAfter.pending();
    if (pending.isEmpty()) {
      return;
    }
    if (pending.get().retryAfter().compareTo(timeout.dividedBy(2)) > 0) {
      throw failed(pending.get());
    }
    pause(pending.get().retryAfter());
  }

  private List<RpcResponse> send(List<RpcCall> calls) {
    awaitRetryAfter();
    pause(rateLimit.reserve(calls.size()));
    long start = ticker.nanos();
    Outcome outcome = Outcome.UNREACHABLE;
    try {
      List<RpcResponse> answers = RpcCodec.read(http.post(RpcCodec.write(calls)), calls.size());
      outcome = Outcome.ANSWERED;
      count(answers);
      return answers;
    } catch (IOException e) {
      outcome = outcome(e);
      return refusals(e, calls.size());
    } finally {
      listener.asked(host, outcome, ticker.since(start));
    }
  }

  /** The error that a refusal holds for each call. */
  private List<RpcResponse> refusals(IOException failure, int calls) {
    if (failure instanceof RefusedException refused) {
      retryAfter.refused(refused);
      if (refused.isTooMany()) {
        rateLimit.refused();
      }
      Optional<List<RpcResponse>> each = RpcCodec.refusals(refused.body(), calls);
      if (each.isPresent()) {
        return each.get();
      }
    }
    throw Thread.currentThread().isInterrupted() ? interrupted(failure) : failed(failure);
  }

  private void count(List<RpcResponse> answers) {
    long limited =
        answers.stream()
            .filter(answer -> answer instanceof Failure failure && failure.isLimit())
            .count();
    if (limited == answers.size() && limited > 0) {
      rateLimit.refused();
    } else {
      rateLimit.answered((int) (answers.size() - limited));
    }
  }

  private static Outcome outcome(Throwable failure) {
    return switch (failure) {
      case RefusedException _, RpcCodec.MalformedException _ -> Outcome.REFUSED;
      case InterruptedIOException _ -> Outcome.TIMED_OUT;
      case UnreachableException unreachable when unreachable.isTimedOut() -> Outcome.TIMED_OUT;
      default -> Outcome.UNREACHABLE;
    };
  }

  private ChainException interrupted(Exception cause) {
    return new ChainException("interrupted while asking " + name, cause);
  }

  private ChainException failed(Throwable cause) {
    if (cause instanceof UnreachableException) {
      return new ChainException(name + " can't be reached: " + cause.getMessage(), cause);
    }
    if (cause instanceof RefusedException refused && refused.isQuota()) {
      return ProviderLimitException.quota(name, refused.getMessage());
    }
    String what =
        switch (outcome(cause)) {
          case REFUSED -> " answered with " + cause.getMessage();
          case TIMED_OUT -> " did not answer within " + timeout.toMillis() + " ms";
          default -> " can't be reached";
        };
    return new ChainException(name + what, cause);
  }
}
