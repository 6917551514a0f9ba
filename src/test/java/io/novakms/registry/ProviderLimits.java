package io.novakms.registry;

import static io.novakms.registry.ScriptedProvider.error;

import io.novakms.registry.ScriptedProvider.Script;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The limits that a provider sets for one client.
 *
 * @param name describes them in reports
 * @param perSecond maximum number of calls in a second
 * @param batch maximum number of calls in a request
 * @param refusal how the provider refuses more
 * @param each the time that a call takes
 * @param lag how long a replica lacks the newest block after another has reported it
 * @param bundles whether it runs code that is sent without a recipient
 */
public record ProviderLimits(
    String name,
    int perSecond,
    int batch,
    Refusal refusal,
    Duration each,
    Duration lag,
    boolean bundles) {
  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final int ANY = 1_000_000;
  private static final Duration NONE = Duration.ZERO;

  /** Typical limits. The first entry has none. */
  public static final List<ProviderLimits> TYPICAL =
      List.of(
          perBatch("a node of one's own", ANY, Refusal.HTTP_413),
          perSecond("15 calls a second, errors inside", 15, Refusal.ERROR_FOR_EACH_CALL),
          perSecond("15 calls a second, 429", 15, Refusal.HTTP_429),
          perSecond("25 calls a second, Retry-After", 25, Refusal.HTTP_429_WITH_RETRY_AFTER),
          perBatch(
              "3 calls in a batch, 500 with errors",
              3,
              Refusal.HTTP_500_WITH_AN_ERROR_FOR_EACH_CALL),
          perBatch("10 calls in a batch, 400", 10, Refusal.HTTP_400_WITH_AN_ERROR),
          perSecond("25 calls a second, 503", 25, Refusal.HTTP_503_WITH_RETRY_AFTER),
          slow("half a second for each call", Duration.ofMillis(500), NONE),
          new ProviderLimits(
              "15 calls a second, single reads only", 15, ANY, Refusal.HTTP_429, NONE, NONE, false),
          slow("a replica that lags", NONE, Duration.ofMillis(400)));

  /** The form in which a provider refuses calls. */
  public enum Refusal {
    ERROR_FOR_EACH_CALL,
    HTTP_429,
    HTTP_429_WITH_RETRY_AFTER,
    HTTP_400_WITH_AN_ERROR,
    HTTP_500_WITH_AN_ERROR_FOR_EACH_CALL,
    HTTP_413,
    HTTP_503_WITH_RETRY_AFTER
  }

  private static ProviderLimits perSecond(String name, int calls, Refusal refusal) {
    return new ProviderLimits(name, calls, ANY, refusal, NONE, NONE, true);
  }

  private static ProviderLimits perBatch(String name, int calls, Refusal refusal) {
    return new ProviderLimits(name, ANY, calls, refusal, NONE, NONE, true);
  }

  private static ProviderLimits slow(String name, Duration each, Duration lag) {
    return new ProviderLimits(name, ANY, ANY, Refusal.HTTP_413, each, lag, true);
  }

  /**
   * Returns the time that {@code request} takes. The caller lets it pass before the script runs.
   */
  public Duration needed(JsonNode request) {
    return each.multipliedBy(request.size());
  }

  /**
   * Returns a script that enforces these limits, for one thread at a time.
   *
   * @param nanos the time
   * @param head the number of the chain's newest block
   * @param chain answers one call
   */
  public Script script(
      LongSupplier nanos, LongSupplier head, Function<JsonNode, ObjectNode> chain) {
    return new Script() {
      private final Deque<Long> answered = new ArrayDeque<>();
      private long newest;
      private long newestAt;

      @Override
      public Reply reply(JsonNode request) {
        long now = nanos.getAsLong();
        if (newest != head.getAsLong()) {
          newest = head.getAsLong();
          newestAt = now;
        }
        answered.removeIf(at -> now - at >= SECOND);
        int room = request.size() > batch ? 0 : Math.max(0, perSecond - answered.size());
        if (request.size() <= room) {
          return Reply.ok(answers(request, room));
        }
        return switch (refusal) {
          case ERROR_FOR_EACH_CALL -> Reply.ok(answers(request, room));
          case HTTP_429 -> Reply.of(429, "");
          case HTTP_413 -> Reply.of(413, "");
          case HTTP_400_WITH_AN_ERROR -> Reply.of(400, error(-32600, "too many requests", ""));
          case HTTP_500_WITH_AN_ERROR_FOR_EACH_CALL -> Reply.of(500, answers(request, 0));
          case HTTP_429_WITH_RETRY_AFTER -> Reply.of(429, "").with("Retry-After", "1");
          case HTTP_503_WITH_RETRY_AFTER -> Reply.of(503, "").with("Retry-After", "1");
        };
      }

      private JsonNode answers(JsonNode request, int room) {
        AtomicInteger left = new AtomicInteger(room);
        return ScriptedProvider.answerEach(
            request,
            call ->
                left.getAndDecrement() > 0
                    ? answer(call)
                    : error(-32005, "calls per second limit reached", ""));
      }

      private ObjectNode answer(JsonNode call) {
        answered.add(nanos.getAsLong());
        boolean isPinned = call.at("/params/1").isObject();
        if (isPinned && nanos.getAsLong() - newestAt < lag.toNanos()) {
          return error(-32000, "header not found", "");
        }
        boolean isBundle =
            call.path("method").asString().equals("eth_call") && !call.at("/params/0").has("to");
        return isBundle && !bundles ? error(-32602, "Missing \"to\" field", "") : chain.apply(call);
      }
    };
  }

  @Override
  public String toString() {
    return name;
  }
}
