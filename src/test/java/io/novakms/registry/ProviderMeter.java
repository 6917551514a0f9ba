package io.novakms.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.registry.rpc.RpcDouble;
import io.novakms.registry.rpc.RpcTransport.RefusedException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * What a provider of the chain takes of one client: so many calls a second and in a batch. It
 * refuses more in a way of its own. For one thread at a time.
 */
public final class ProviderMeter {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final int ANY = 1_000_000;
  private static final Duration NONE = Duration.ZERO;

  /** Providers as they are. */
  public static final List<Dials> PROVIDERS =
      List.of(
          new Dials("a node of one's own", ANY, ANY, Refusal.HTTP_413, NONE, NONE, true),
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
          new Dials(
              "15 calls a second, single reads only", 15, ANY, Refusal.HTTP_429, NONE, NONE, false),
          slow("a replica that lags", NONE, Duration.ofMillis(400)));

  /** How it says that something is too much. */
  public enum Refusal {
    ERROR_FOR_EACH_CALL(200),
    HTTP_429(429),
    HTTP_429_WITH_RETRY_AFTER(429),
    HTTP_400_WITH_AN_ERROR(400),
    HTTP_500_WITH_AN_ERROR_FOR_EACH_CALL(500),
    HTTP_413(413),
    HTTP_503_WITH_RETRY_AFTER(503);

    private final int status;

    Refusal(int status) {
      this.status = status;
    }
  }

  /**
   * A provider's measure.
   *
   * @param name what is special about it
   * @param perSecond calls that it answers in a second
   * @param batch calls that it takes in one request
   * @param refusal how it says that there were more
   * @param each the time that it needs for each call
   * @param lag how long a replica lacks the newest block, which another one has told of
   * @param bundles whether it runs code that is sent without a recipient
   */
  public record Dials(
      String name,
      int perSecond,
      int batch,
      Refusal refusal,
      Duration each,
      Duration lag,
      boolean bundles) {
    @Override
    public String toString() {
      return name;
    }
  }

  private final Dials dials;
  private final LongSupplier nanos;
  private final Deque<Long> answered = new ArrayDeque<>();
  private long newest;
  private long newestAt;

  /** A provider that was asked for nothing yet, by a clock that counts nanoseconds. */
  public ProviderMeter(Dials dials, LongSupplier nanos) {
    this.dials = dials;
    this.nanos = nanos;
  }

  private static Dials perSecond(String name, int calls, Refusal refusal) {
    return new Dials(name, calls, ANY, refusal, NONE, NONE, true);
  }

  private static Dials perBatch(String name, int calls, Refusal refusal) {
    return new Dials(name, ANY, calls, refusal, NONE, NONE, true);
  }

  private static Dials slow(String name, Duration each, Duration lag) {
    return new Dials(name, ANY, ANY, Refusal.HTTP_413, each, lag, true);
  }

  /** How long it takes for {@code batch}. */
  public Duration needed(ArrayNode batch) {
    return dials.each.multipliedBy(batch.size());
  }

  /**
   * Answers {@code batch}, once the time that it takes is over.
   *
   * @param head the chain's newest block
   * @param chain answers one call; its id is added
   * @throws RefusedException where there is too much of it, and the provider says so by HTTP
   */
  public ArrayNode answer(ArrayNode batch, long head, Function<JsonNode, ObjectNode> chain)
      throws RefusedException {
    if (newest != head) {
      newest = head;
      newestAt = nanos.getAsLong();
    }
    while (!answered.isEmpty() && nanos.getAsLong() - answered.peek() >= SECOND.toNanos()) {
      answered.remove();
    }
    int room = dials.perSecond - answered.size();
    if (batch.size() > dials.batch) {
      return refused(batch, 0, chain);
    }
    return batch.size() > room
        ? refused(batch, Math.max(0, room), chain)
        : answers(batch, batch.size(), chain);
  }

  private ArrayNode refused(ArrayNode batch, int room, Function<JsonNode, ObjectNode> chain)
      throws RefusedException {
    int status = dials.refusal.status;
    return switch (dials.refusal) {
      case ERROR_FOR_EACH_CALL -> answers(batch, room, chain);
      case HTTP_429, HTTP_413 -> throw new RefusedException(status, Duration.ZERO, "");
      case HTTP_400_WITH_AN_ERROR ->
          throw new RefusedException(
              status, Duration.ZERO, RpcDouble.error(-32600, "too many requests", "").toString());
      case HTTP_500_WITH_AN_ERROR_FOR_EACH_CALL ->
          throw new RefusedException(status, Duration.ZERO, answers(batch, 0, chain).toString());
      case HTTP_429_WITH_RETRY_AFTER, HTTP_503_WITH_RETRY_AFTER ->
          throw new RefusedException(status, SECOND, "");
    };
  }

  private ArrayNode answers(ArrayNode batch, int most, Function<JsonNode, ObjectNode> chain) {
    ArrayNode answers = RpcDouble.JSON.createArrayNode();
    for (JsonNode call : batch) {
      ObjectNode answer =
          answers.size() < most
              ? answer(call, chain)
              : RpcDouble.error(-32005, "calls per second limit reached", "");
      answers.add(answer.set("id", call.path("id")));
    }
    for (int i = 0; i < most; i++) {
      answered.add(nanos.getAsLong());
    }
    return answers;
  }

  private ObjectNode answer(JsonNode call, Function<JsonNode, ObjectNode> chain) {
    boolean isPinned = call.path("params").path(1).isObject();
    if (isPinned && nanos.getAsLong() - newestAt < dials.lag.toNanos()) {
      return RpcDouble.error(-32000, "header not found", "");
    }
    boolean isBundle =
        call.path("method").asText().equals("eth_call") && !call.path("params").path(0).has("to");
    return isBundle && !dials.bundles
        ? RpcDouble.error(-32602, "Missing \"to\" field", "")
        : chain.apply(call);
  }
}
