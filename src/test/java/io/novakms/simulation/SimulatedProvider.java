package io.novakms.simulation;

import io.github.bucket4j.Bandwidth;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.TimeMeter;
import io.novakms.model.Scheduler;
import io.novakms.registry.ProviderLimits;
import io.novakms.registry.Reply;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.ScriptedProvider.Script;
import io.novakms.registry.rpc.RpcTransport;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A provider of the chain, and the ways in which it fails. */
final class SimulatedProvider {
  private static final int BUSY = 429;
  private static final int BROKEN = 502;
  private static final int MOST_BEHIND = 3;

  private final SimulatedChain chain;
  private final Timeline timeline;
  private final Process world;
  private final Faults faults;
  private final Chance chance;
  private ProviderLimits limits;
  private final Map<String, ObjectNode> fixedAnswers = new HashMap<>();

  /** What the provider sees of the chain during the current request. */
  private SimulatedChain.View view;

  private Optional<Script> account = Optional.empty();
  private long calls;
  private long silentUntil;
  private long stuckUntil;
  private long stuckAt;
  private int blocksBehind;
  private boolean resetsConnections;
  private Predicate<String> passes = request -> false;

  SimulatedProvider(
      SimulatedChain chain, Timeline timeline, Process world, Faults faults, Chance chance) {
    this.chain = chain;
    this.timeline = timeline;
    this.world = world;
    this.faults = faults;
    this.chance = chance;
    Chance measure = chance.of("measure");
    this.limits =
        measure.once(0.5) ? ProviderLimits.TYPICAL.get(0) : measure.oneOf(ProviderLimits.TYPICAL);
  }

  /** A connection of the threads of {@code scheduler}. */
  RpcTransport connect(Scheduler scheduler, Duration timeout) {
    Script meter = limits.script(timeline::now, () -> view.head(), this::answerTo);
    return new RpcTransport() {
      @Override
      public byte[] post(String json) throws IOException {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        timeline.after(
            latency(), world, () -> arrived(parsed(json), account.orElse(meter), answer));
        try {
          return scheduler.await(answer, timeout);
        } catch (TimeoutException e) {
          throw new InterruptedIOException("timeout");
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
          throw (IOException) e.getCause();
        }
      }

      @Override
      public void close() {
        // Nothing is open.
      }
    };
  }

  /** Returns the number of JSON-RPC calls that have arrived. */
  long calls() {
    return calls;
  }

  /** Becomes one account at a hosted provider, whose token bucket all connections share. */
  void host(int callsASecond) {
    limits = ProviderLimits.TYPICAL.get(0);
    Bandwidth rate =
        Bandwidth.builder()
            .capacity(callsASecond)
            .refillGreedy(callsASecond, Duration.ofSeconds(1))
            .build();
    Bucket bucket =
        Bucket.builder().addLimit(rate).withCustomTimePrecision(new VirtualTime(timeline)).build();
    Script answers = limits.script(timeline::now, () -> view.head(), this::answerTo);
    account =
        Optional.of(
            batch -> bucket.tryConsume(batch.size()) ? answers.reply(batch) : Reply.of(BUSY, ""));
  }

  private record VirtualTime(Timeline timeline) implements TimeMeter {
    @Override
    public long currentTimeNanos() {
      return timeline.now();
    }

    @Override
    public boolean isWallClockBased() {
      return false;
    }
  }

  /** Answers nothing until {@code nanos} of the timeline. */
  void silence(long nanos) {
    silentUntil = nanos;
  }

  /** Sets whether a silence resets each connection at once, instead of letting it time out. */
  void resetConnections(boolean resets) {
    resetsConnections = resets;
  }

  /** Answers the requests whose JSON {@code which} accepts, even during a silence. */
  void letThrough(Predicate<String> which) {
    passes = which;
  }

  /** Knows no newer block than now until {@code nanos} of the timeline. */
  void stick(long nanos) {
    stuckUntil = nanos;
    stuckAt = chain.head();
  }

  /** Stays {@code blocks} behind the chain from now on. */
  void lag(int blocks) {
    blocksBehind = blocks;
  }

  /** Gives {@code answer} to each call of {@code method}, which then does not reach the chain. */
  void answerAlways(String method, ObjectNode answer) {
    fixedAnswers.put(method, answer);
  }

  /** Ends a silence, a stall and all fixed answers. */
  void recover() {
    silence(0);
    stick(0);
    fixedAnswers.clear();
  }

  private ObjectNode answerTo(JsonNode call) {
    ObjectNode fixed = fixedAnswers.get(call.path("method").asString());
    return fixed == null ? chain.answer(call, view) : fixed.deepCopy();
  }

  /** Returns the time for one direction. A hosted provider answers in 50 to 150 ms. */
  private Duration latency() {
    if (account.isPresent()) {
      return Duration.ofMillis(chance.between(25, 75));
    }
    return Duration.ofNanos((long) (chance.spread(2, 40) * 1_000_000));
  }

  private void arrived(ArrayNode batch, Script meter, CompletableFuture<byte[]> answer) {
    calls += batch.size();
    if (timeline.now() < silentUntil && !passes.test(batch.toString())
        || faults.strikes(Faults.Kind.PROVIDER_SILENT)) {
      if (resetsConnections) {
        answer.completeExceptionally(new IOException("connection reset"));
      }
      return;
    }
    timeline.after(latency().plus(limits.needed(batch)), world, () -> answer(batch, meter, answer));
  }

  private void answer(ArrayNode batch, Script meter, CompletableFuture<byte[]> answer) {
    if (faults.strikes(Faults.Kind.PROVIDER_BUSY)) {
      answer.completeExceptionally(new RpcTransport.RefusedException(BUSY, Duration.ZERO, ""));
      return;
    }
    if (faults.strikes(Faults.Kind.PROVIDER_BROKEN)) {
      answer.completeExceptionally(
          chance.once(0.5)
              ? new RpcTransport.RefusedException(BROKEN, Duration.ZERO, "")
              : new IOException("connection reset"));
      return;
    }
    long head = timeline.now() < stuckUntil ? stuckAt : chain.head() - blocksBehind;
    long lag = faults.strikes(Faults.Kind.PROVIDER_LAGS) ? chance.between(1, MOST_BEHIND) : 0;
    view = chain.view(head - lag, faults.strikes(Faults.Kind.PROVIDER_FORKS));
    try {
      ArrayNode answers = JsonNodeFactory.instance.arrayNode();
      for (JsonNode call : meter.reply(batch).received()) {
        if (!faults.strikes(Faults.Kind.PROVIDER_PARTIAL)) {
          answers.add(call);
        } else if (chance.once(0.5)) {
          answers.add(chance.oneOf(wrong()).deepCopy().set("id", call.path("id")));
        }
      }
      answer.complete(answers.toString().getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      answer.completeExceptionally(e);
    }
  }

  /** What stands in the place of a call's answer. */
  private static List<ObjectNode> wrong() {
    return List.of(
        ScriptedProvider.result(JsonNodeFactory.instance.nullNode()),
        ScriptedProvider.result("0x"),
        ScriptedProvider.error(-32000, "header not found", ""),
        ScriptedProvider.error(429, "too many requests", ""));
  }

  private static ArrayNode parsed(String json) {
    try {
      return (ArrayNode) ScriptedProvider.JSON.readTree(json);
    } catch (JacksonException e) {
      throw new IllegalStateException(e);
    }
  }
}
