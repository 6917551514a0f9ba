package io.novakms.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.novakms.devnet.DevnetNode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;

/**
 * Measures how long the gates of three nodes are closed during a rotation, with a small and a large
 * store, and how long their journals then take to be rewritten. All times are elapsed.
 */
final class RotationPart implements Part {

  private static final List<Integer> SIZES = List.of(1_000, 1_000_000);
  private static final double TARGET_SECONDS = 20;
  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  /**
   * What polling one node's status showed, in seconds.
   *
   * @param closed from its last open gate before the rotation to its first one afterwards, which is
   *     an upper bound
   * @param rewriting from then until its journal was complete
   */
  private record Times(double closed, double rewriting) {}

  @Override
  public String name() {
    return "rotation";
  }

  @Override
  public void measure(Settings settings, Report report) {
    for (int records : SIZES) {
      String size = String.format(Locale.ROOT, "%,d records", records);
      if (size.matches(settings.only())) {
        List<Times> times = rotate(settings, records);
        double closed = longest(times, Times::closed);
        report.add(Figure.of(name(), "gate closed, " + size, closed, "s"));
        double rewriting = longest(times, Times::rewriting);
        report.add(Figure.of(name(), "journal rewritten after that, " + size, rewriting, "s"));
        report.add(
            Target.below("gates closed in a rotation, " + size, TARGET_SECONDS, closed, "s"));
      }
    }
  }

  private static List<Times> rotate(Settings settings, int records) {
    ExecutorService watchers = Executors.newCachedThreadPool();
    try (RotationStage stage = new RotationStage(settings, records)) {
      stage.prepare();
      List<CompletableFuture<Times>> watched =
          stage.nodes().stream()
              .map(node -> CompletableFuture.supplyAsync(() -> watch(node, records), watchers))
              .toList();
      stage.commit();
      return watched.stream().map(CompletableFuture::join).toList();
    } finally {
      watchers.shutdownNow();
    }
  }

  private static Times watch(DevnetNode node, int records) {
    long start = System.nanoTime();
    long lastOpen = start;
    Long reopened = null;
    while (System.nanoTime() - start < PATIENCE.toNanos()) {
      long asked = System.nanoTime();
      JsonNode status = node.status().orElse(MissingNode.getInstance());
      long answered = System.nanoTime();
      boolean isOpen = status.at("/node/service_available").asBoolean();
      boolean isRotated = status.at("/node/master_secret/generation").asInt() > 0;
      if (isOpen && !isRotated) {
        lastOpen = asked;
      } else if (isOpen) {
        reopened = reopened == null ? answered : reopened;
        if (status.at("/node/journal_rewrite").asText().equals("complete")) {
          requireRecords(status, records);
          return new Times((reopened - lastOpen) / 1e9, (answered - reopened) / 1e9);
        }
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    throw new IllegalStateException("the rotation did not finish; see " + node.log());
  }

  private static void requireRecords(JsonNode status, int records) {
    long held = status.at("/data_store/total_keys").asLong();
    if (held != records) {
      throw new IllegalStateException("a node has " + held + " records instead of " + records);
    }
  }

  private static double longest(List<Times> times, ToDoubleFunction<Times> seconds) {
    return times.stream().mapToDouble(seconds).max().orElseThrow();
  }
}
