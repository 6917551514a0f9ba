package io.novakms.bench;

import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Measures the pauses and the memory of a node at each of the manual's sizes. The node starts as an
 * operator's does, and random records are rewritten until its old generation has been collected.
 */
final class PausesPart implements Part {
  private static final List<Size> SIZES =
      List.of(
          new Size(100_000, 512, 1024),
          new Size(1_000_000, 1536, 2048),
          new Size(10_000_000, 12_288, 13_312));

  /** With the key of a sample, a record is then as large as those in the manual's table. */
  private static final int VALUE_BYTES = 210;

  private static final String VALUE =
      Base64.getEncoder().encodeToString(Samples.bytes(VALUE_BYTES, 1));
  private static final int CALLERS = 4;
  private static final int PUTS = 100;
  private static final int BATCHES_PER_ROUND = 50;
  private static final double MAX_PAUSE_MS = 500;
  private static final Duration MAX_TIME = Duration.ofMinutes(30);
  private static final Pattern PAUSE = Pattern.compile("(?m)Pause (.*) ([0-9.]+)ms$");

  /** A row of the table in docs/guide/operate.md. */
  private record Size(int records, int heapMib, int processMib) {
    String title() {
      return String.format(Locale.ROOT, "%,d records", records);
    }
  }

  @Override
  public String name() {
    return "pauses";
  }

  @Override
  public void measure(Settings settings, Report report) {
    SIZES.stream()
        .filter(size -> size.title().matches(settings.only()))
        .forEach(size -> measure(size, settings, report));
  }

  private void measure(Size size, Settings settings, Report report) {
    Path directory = settings.directory().resolve("pauses-" + size.records()).toAbsolutePath();
    Path data = directory.resolve("data");
    String options = "-Xmx" + size.heapMib() + "m -Xlog:gc:file=gc.log " + settings.nodeOptions();
    Map<String, String> environment =
        Map.of(
            "KMS_DATA_DIR",
            data.toString(),
            "MAX_APP_STORAGE_BYTES",
            Long.toString((long) size.heapMib() << 20),
            "RATE_LIMIT_PER_MINUTE",
            "10000000",
            "NONCE_RATE_LIMIT_PER_MINUTE",
            "10000000");
    try (StartupStage stage =
        new StartupStage(directory, Optional.empty(), List.of(options.split(" +")), environment)) {
      List<AppClient> clients = stage.addApp(CALLERS, data, size.records(), VALUE_BYTES);
      double peak =
          stage.peakResident(
              stage.install("server"),
              () -> rewrite(size, clients, directory.resolve("gc.log"), settings, report));
      report.add(
          Target.below(size.title() + ", peak resident memory", size.processMib(), peak, "MiB"));
    } finally {
      Directories.delete(data);
    }
  }

  private void rewrite(
      Size size, List<AppClient> clients, Path log, Settings settings, Report report) {
    List<MatchResult> atStart = pauses(log, 0);
    Random random = new Random(1);
    LongAdder done = new LongAdder();
    long sent = 0;
    long start = System.nanoTime();
    double seconds = 0;
    while (seconds < settings.load() || !hasCollectedOld(pauses(log, atStart.size()))) {
      if (seconds > MAX_TIME.toSeconds()) {
        throw new IllegalStateException("the old generation was not collected; see " + log);
      }
      clients.stream()
          .map(
              client ->
                  CompletableFuture.runAsync(
                      () -> sendRound(client, size, random, done),
                      task -> new Thread(task).start()))
          .toList()
          .forEach(CompletableFuture::join);
      sent += CALLERS * BATCHES_PER_ROUND * PUTS;
      seconds = (System.nanoTime() - start) / 1e9;
    }
    String title = size.title() + ", ";
    report.add(Figure.of(name(), title + "rewrites", done.sum() / seconds, "/s"));
    report.add(Figure.of(name(), title + "failed rewrites", sent - done.sum(), ""));
    report.add(Figure.of(name(), title + "duration", seconds, "s"));
    report.add(Figure.of(name(), title + "longest pause of the start", longest(atStart), "ms"));
    report.add(
        Target.below(
            title + "longest pause", MAX_PAUSE_MS, longest(pauses(log, atStart.size())), "ms"));
  }

  private static void sendRound(AppClient client, Size size, Random random, LongAdder done) {
    for (int batch = 0; batch < BATCHES_PER_ROUND; batch++) {
      ObjectNode body = JsonNodeFactory.instance.objectNode();
      ArrayNode puts = body.putArray("operations");
      random
          .ints(0, size.records())
          .distinct()
          .limit(PUTS)
          .forEach(
              key ->
                  puts.addObject()
                      .put("op", "put")
                      .put("key", Samples.key(key))
                      .put("value", VALUE));
      try {
        done.add(
            client
                .call("POST", "/kms/batch", Optional.of(body))
                .path("results")
                .valueStream()
                .filter(result -> result.path("status").asInt() == 200)
                .count());
      } catch (AppCallException e) {
        // A long pause can cause time-outs, which the report counts as failed rewrites.
        System.out.println(e.getMessage());
      }
    }
  }

  /** G1 collects the old generation in a series of mixed pauses, so that series must have ended. */
  private static boolean hasCollectedOld(List<MatchResult> pauses) {
    return pauses.stream()
        .map(pause -> pause.group(1))
        .dropWhile(kind -> !kind.startsWith("Full") && !kind.contains("(Mixed)"))
        .anyMatch(kind -> !kind.contains("(Mixed)"));
  }

  private static double longest(List<MatchResult> pauses) {
    return pauses.stream()
        .mapToDouble(pause -> Double.parseDouble(pause.group(2)))
        .max()
        .orElseThrow();
  }

  private static List<MatchResult> pauses(Path log, int skipped) {
    try {
      return PAUSE.matcher(Files.readString(log)).results().skip(skipped).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
