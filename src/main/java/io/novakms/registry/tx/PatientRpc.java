package io.novakms.registry.tx;

import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.ProviderLimitException;
import io.novakms.registry.rpc.RateLimitRetry;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.rpc.RpcResponse;
import io.novakms.registry.rpc.RpcResponse.Failure;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Reads a chain for a tool that sends one transaction after another. Real providers close idle
 * connections, limit the rate of calls, and spread requests over nodes that are a block apart. So a
 * failed request is repeated, and a read counts only if it comes from a node that has the last
 * transaction's block. Not safe for use by several threads.
 */
public final class PatientRpc {
  private static final int ATTEMPTS = 3;
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration MAX_LAG = Duration.ofMinutes(2);

  /** Outlasts a limit on the calls of a minute. */
  private static final Duration MAX_LIMITED = Duration.ofSeconds(90);

  private final JsonRpc provider;
  private BigInteger minBlock = BigInteger.ZERO;

  /** Reads through {@code provider}. */
  public PatientRpc(JsonRpc provider) {
    this.provider = provider;
  }

  /** Returns the provider itself, whose calls are made once. */
  public JsonRpc provider() {
    return provider;
  }

  /**
   * Makes a call that has no effect.
   *
   * @throws ChainException if the provider does not answer, or stays behind for two minutes
   */
  public RpcResponse read(RpcCall call) {
    RpcResponse answer = readAtLastBlock(call);
    for (int attempt = 1; attempt < ATTEMPTS && mayPass(answer); attempt++) {
      pause();
      answer = readAtLastBlock(call);
    }
    return answer;
  }

  private static boolean mayPass(RpcResponse answer) {
    return answer instanceof Failure failure
        && (failure.isNoAnswer() || failure.isLagging() || failure.isBackendDown());
  }

  private RpcResponse readAtLastBlock(RpcCall call) {
    if (minBlock.signum() == 0) {
      return repeating(() -> call(call));
    }
    long start = nanos();
    while (true) {
      // One request goes to one node, so the block number applies to the call after it.
      List<RpcCall> both = List.of(RpcCall.of("eth_blockNumber"), call);
      List<RpcResponse> answers = repeating(() -> RateLimitRetry.ask(provider, both, MAX_LIMITED));
      if (mayPass(answers.get(0))) {
        return answers.get(0);
      }
      BigInteger head = provider.quantity(answers.get(0));
      if (head.compareTo(minBlock) >= 0) {
        return answers.get(1);
      }
      if (nanos() - start > MAX_LAG.toNanos()) {
        throw new ChainException(
            provider.name() + " stays at block " + head + ", behind block " + minBlock);
      }
      pause();
    }
  }

  /** Makes a call, and repeats it only while it meets a rate limit. */
  public RpcResponse call(RpcCall call) {
    return RateLimitRetry.ask(provider, call, MAX_LIMITED);
  }

  /** As {@link #read}, for a call whose result is a number. */
  public BigInteger quantity(RpcCall call) {
    return provider.quantity(read(call));
  }

  /**
   * As {@link #read}, for a method whose second parameter is a block. After a transaction it names
   * that transaction's block, because a provider's "latest" may lag behind its block number.
   */
  public RpcResponse readAfterLastTransaction(String method, Object first) {
    if (minBlock.signum() > 0) {
      RpcCall pinned = RpcCall.of(method, first, block());
      RpcResponse answer =
          awaiting(() -> read(pinned), it -> it instanceof Failure failure && failure.isLagging());
      if (answer instanceof RpcResponse.Result) {
        return answer;
      }
    }
    // Some providers refuse the block, and a real refusal comes again.
    return read(RpcCall.of(method, first));
  }

  /** Repeats {@code request} while {@code isBehind}, for two minutes at most. Returns the last. */
  public <T> T awaiting(Supplier<T> request, Predicate<T> isBehind) {
    long start = nanos();
    T answer = request.get();
    while (isBehind.test(answer) && nanos() - start < MAX_LAG.toNanos()) {
      pause();
      answer = request.get();
    }
    return answer;
  }

  /** Returns the block of the last transaction, or "latest" before the first. */
  public String block() {
    return minBlock.signum() == 0 ? "latest" : "0x" + minBlock.toString(16);
  }

  /** Makes later reads wait for {@code block}. */
  public void require(BigInteger block) {
    minBlock = minBlock.max(block);
  }

  /** Runs {@code request} until the provider answers it, three times at most. */
  private <T> T repeating(Supplier<T> request) {
    for (int attempt = 1; ; attempt++) {
      try {
        return request.get();
      } catch (ChainException e) {
        if (attempt == ATTEMPTS
            || e instanceof ProviderLimitException
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        // The first failure is usually a connection that was closed while it was idle.
        if (attempt > 1) {
          pause();
        }
      }
    }
  }

  /** Returns the time of the provider's ticker. */
  public long nanos() {
    return provider.ticker().nanos();
  }

  /** Waits for the interval between two polls. */
  public void pause() {
    provider.pause(POLL);
  }
}
