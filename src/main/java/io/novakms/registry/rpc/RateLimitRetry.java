package io.novakms.registry.rpc;

import io.novakms.model.DoublingDelay;
import io.novakms.registry.rpc.RpcResponse.Failure;
import io.novakms.registry.rpc.RpcTransport.RefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Repeats the calls that met a rate limit, with growing pauses, whether the provider reports it by
 * an HTTP status or by a JSON-RPC error. Unlike {@link BatchRetry} it repeats after no other
 * failure, so its caller always knows when a transaction may have arrived unconfirmed.
 */
public final class RateLimitRetry {
  private static final DoublingDelay PAUSE =
      new DoublingDelay(Duration.ofMillis(250), Duration.ofSeconds(8));

  private RateLimitRetry() {}

  /** As {@link #ask(JsonRpc, List, Duration)}, for one call. */
  public static RpcResponse ask(JsonRpc rpc, RpcCall call, Duration patience) {
    return ask(rpc, List.of(call), patience).get(0);
  }

  /**
   * Returns the answers to {@code calls}, in their order. None of them is a rate limit.
   *
   * @param patience the maximum sum of the pauses
   * @throws ProviderLimitException if the limit lasts longer, or the quota is used up
   * @throws ChainException if the provider fails in another way
   */
  public static List<RpcResponse> ask(JsonRpc rpc, List<RpcCall> calls, Duration patience) {
    List<RpcResponse> answers = new ArrayList<>(Collections.nCopies(calls.size(), Failure.MISSING));
    List<Integer> open = IntStream.range(0, calls.size()).boxed().toList();
    Duration left = patience;
    for (int retries = 0; ; retries++) {
      Duration pause = PAUSE.after(retries);
      String evidence;
      try {
        List<RpcResponse> some = rpc.call(open.stream().map(calls::get).toList()).answers();
        for (int i = 0; i < open.size(); i++) {
          answers.set(open.get(i), some.get(i));
        }
        open = open.stream().filter(i -> isLimited(answers.get(i))).toList();
        if (open.isEmpty()) {
          return answers;
        }
        evidence = ((Failure) answers.get(open.get(0))).describeCode();
      } catch (ChainException e) {
        if (!(e.getCause() instanceof RefusedException refused && refused.asksToWait())) {
          throw e;
        }
        evidence = refused.getMessage();
        pause = Collections.max(List.of(pause, refused.retryAfter()));
      }
      left = left.minus(pause);
      if (left.isNegative()) {
        throw ProviderLimitException.rate(rpc.name(), evidence);
      }
      rpc.pause(pause);
    }
  }

  private static boolean isLimited(RpcResponse answer) {
    return answer instanceof Failure failure && failure.isRateLimit();
  }
}
