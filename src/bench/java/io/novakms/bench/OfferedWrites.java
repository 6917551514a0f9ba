package io.novakms.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.caller.CallException;
import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Offers batches of puts to three nodes at a given rate, as the clients send them. A call waits in
 * a queue until a caller is free, and gets its {@code once} before its first attempt. It repeats
 * what failed at the next node, and after it has tried all nodes, it pauses for the shortest time
 * that one of them asked for.
 */
final class OfferedWrites {
  private static final int NODES = 3;
  private static final int PUTS = 100;
  private static final int KEYS = 100_000;
  private static final int USUAL_PAUSE_SECONDS = 1;

  /**
   * The message of a 429 repeats its {@code Retry-After}, which {@link AppClient} does not keep.
   */
  private static final Pattern RETRY_AFTER = Pattern.compile("try again in (\\d+) s");

  private static final String VALUE =
      Base64.getEncoder().encodeToString(Samples.bytes(Samples.VALUE_BYTES, 16));

  private final WritesStage stage;
  private final AtomicLong nextKey = new AtomicLong();

  /**
   * The result of a run.
   *
   * @param perSecond the rate of the puts that were acknowledged within the measured time
   * @param cpuMicros the CPU time of all nodes for each acknowledged put
   * @param failures the number of failed attempts of puts, by error code
   */
  record Result(double perSecond, double cpuMicros, Map<String, Long> failures) {}

  /** The puts of one attempt that failed, and the pause that the node asked for. */
  private record Failed(List<ObjectNode> puts, int pauseSeconds) {}

  OfferedWrites(WritesStage stage) {
    this.stage = stage;
  }

  /**
   * Offers {@code perSecond} puts a second, and drops the calls that remain at the end.
   *
   * @param lead the time before the rate is measured, in which the queues fill. Without it, the
   *     work on the batches that are unfinished at the end would count as lost
   * @param time how long the rate is measured
   */
  Result offer(double perSecond, int callers, Duration lead, Duration time) {
    Duration cpu = stage.workOfAllNodes();
    Run run = new Run(1e9 * PUTS / perSecond, lead, time);
    ExecutorService pool = Executors.newFixedThreadPool(callers);
    try {
      IntStream.range(0, callers)
          .mapToObj(caller -> CompletableFuture.runAsync(() -> run.call(caller), pool))
          .toList()
          .forEach(CompletableFuture::join);
    } finally {
      pool.shutdownNow();
    }
    return new Result(
        run.inTime.sum() * 1e9 / time.toNanos(),
        stage.workOfAllNodes().minus(cpu).toNanos() / 1e3 / Math.max(1, run.done.sum()),
        new TreeMap<>(run.failures));
  }

  /** Sends one first attempt that is {@code late}, and returns how many of its puts failed. */
  int sendOnce(Duration late) {
    List<ObjectNode> puts = puts();
    stamp(puts, late);
    return attempt(stage.clients().get(0), puts, new HashMap<>()).puts().size();
  }

  private List<ObjectNode> puts() {
    List<ObjectNode> puts = new ArrayList<>();
    long first = nextKey.getAndAdd(PUTS);
    for (long key = first; key < first + PUTS; key++) {
      ObjectNode put = JsonNodeFactory.instance.objectNode().put("op", "put");
      put.put("key", "key/" + key % KEYS).put("value", VALUE).put("write_concern", "majority");
      put.putObject("once").put("id", "call " + key);
      puts.add(put);
    }
    return puts;
  }

  private static void stamp(List<ObjectNode> puts, Duration late) {
    puts.stream()
        .map(put -> put.withObjectProperty("once"))
        .filter(once -> !once.has("retry"))
        .forEach(once -> once.put("sent_at_ms", System.currentTimeMillis() - late.toMillis()));
  }

  private static void markAsRetry(ObjectNode put) {
    put.withObjectProperty("once").put("retry", true);
  }

  /** Returns the puts that failed, and counts them in {@code failures}. */
  private static Failed attempt(
      AppClient client, List<ObjectNode> puts, Map<String, Long> failures) {
    try {
      ObjectNode body = JsonNodeFactory.instance.objectNode();
      body.putArray("operations").addAll(puts);
      JsonNode results = client.call("POST", "/kms/batch", Optional.of(body)).path("results");
      List<ObjectNode> failed = new ArrayList<>();
      for (int i = 0; i < puts.size(); i++) {
        if (results.path(i).path("status").asInt() != 200) {
          markAsRetry(puts.get(i));
          failed.add(puts.get(i));
          failures.merge(results.path(i).path("code").asText(), 1L, Long::sum);
        }
      }
      return new Failed(failed, USUAL_PAUSE_SECONDS);
    } catch (AppCallException e) {
      failures.merge(e.code(), (long) puts.size(), Long::sum);
      boolean hadNoEffect =
          e.status() == 429 && e.getCause() instanceof CallException call && !call.mayHaveActed();
      if (!hadNoEffect) {
        puts.forEach(OfferedWrites::markAsRetry);
      }
      Matcher asked = RETRY_AFTER.matcher(e.getMessage());
      return new Failed(
          puts, asked.find() ? Integer.parseInt(asked.group(1)) : USUAL_PAUSE_SECONDS);
    }
  }

  /** The queue and the counts of one run. */
  private final class Run {
    private final long start = System.nanoTime();
    private final long measuredFrom;
    private final long end;
    private final double nanosPerCall;
    private final AtomicLong calls = new AtomicLong();
    private final LongAdder done = new LongAdder();
    private final LongAdder inTime = new LongAdder();
    private final Map<String, Long> failures = new ConcurrentHashMap<>();

    Run(double nanosPerCall, Duration lead, Duration time) {
      this.nanosPerCall = nanosPerCall;
      this.measuredFrom = start + lead.toNanos();
      this.end = measuredFrom + time.toNanos();
    }

    void call(int caller) {
      List<AppClient> clients = stage.clientsOfAllNodes();
      int node = caller;
      while (awaitWithinRun(start + (long) (calls.getAndIncrement() * nanosPerCall))) {
        List<ObjectNode> open = puts();
        int pauseSeconds = Integer.MAX_VALUE;
        for (int attempts = 1; isRunning(); attempts++) {
          int sent = open.size();
          stamp(open, Duration.ZERO);
          Failed failed = attempt(clients.get(node % clients.size()), open, failures);
          open = failed.puts();
          pauseSeconds = Math.min(pauseSeconds, failed.pauseSeconds());
          done.add(sent - open.size());
          inTime.add(isMeasuring() ? sent - open.size() : 0);
          if (open.isEmpty()) {
            break;
          }
          node++;
          if (attempts % NODES == 0) {
            awaitWithinRun(System.nanoTime() + Duration.ofSeconds(pauseSeconds).toNanos());
            pauseSeconds = Integer.MAX_VALUE;
          }
        }
      }
    }

    private boolean isMeasuring() {
      return isRunning() && System.nanoTime() - measuredFrom >= 0;
    }

    private boolean isRunning() {
      return System.nanoTime() - end < 0;
    }

    private boolean awaitWithinRun(long nanos) {
      while (isRunning() && System.nanoTime() - nanos < 0) {
        long now = System.nanoTime();
        LockSupport.parkNanos(Math.min(nanos - now, end - now));
      }
      return isRunning();
    }
  }
}
