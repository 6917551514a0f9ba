package io.novakms.bench;

import io.novakms.acceptance.MeasuredServer;
import io.novakms.testing.TestCaller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.HdrHistogram.Histogram;

/**
 * A node that is asked as in an enclave: by a front in plain HTTP, and with its keys behind the
 * Capsule API, which is emulated in this process.
 *
 * @param title what it is in the results
 * @param server its server
 * @param callers the instances of one app that ask it
 */
record FrontedNode(String title, MeasuredServer server, List<TestCaller> callers)
    implements AutoCloseable {
  /** One request. */
  @FunctionalInterface
  interface Request {
    /** Sends the request {@code number} of a client, counted from 0; returns its nanoseconds. */
    long send(FrontClient client, int thread, int number);
  }

  /**
   * Starts a node, and returns when it serves.
   *
   * @param variant follows the server's name in the title
   * @param java further options for its JVM
   */
  static FrontedNode start(String variant, Path war, String java, Settings settings) {
    String title = "Payara Micro" + variant;
    Map<String, String> options =
        Map.of("KMS_WARM_UP_SECONDS", "10", "_JAVA_OPTIONS", settings.nodeOptions() + " " + java);
    String directory = "bench-enclave-" + title.toLowerCase(Locale.ROOT).replaceAll("\\W+", "-");
    MeasuredServer server = MeasuredServer.start(directory, war, options);
    return new FrontedNode(title, server, server.callers(settings.threads()));
  }

  /** Sends {@code count} requests from each of {@code threads} clients. */
  LoadDriver.Outcome send(Request request, int threads, int count) {
    return run(request, threads, Duration.ofHours(1), count);
  }

  /** Sends as fast as {@code threads} clients can, each {@code most} requests or for a time. */
  LoadDriver.Outcome run(Request request, int threads, Duration time, int most) {
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      CpuTime before = CpuTime.of(server.pid());
      long start = System.nanoTime();
      List<CompletableFuture<Histogram>> running = new ArrayList<>();
      for (int i = 0; i < threads; i++) {
        int thread = i;
        running.add(
            CompletableFuture.supplyAsync(
                () -> sendUntil(start + time.toNanos(), most, request, thread), pool));
      }
      Histogram all = new Histogram(3);
      running.forEach(histogram -> all.add(histogram.join()));
      Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
      return new LoadDriver.Outcome(all, elapsed, CpuTime.of(server.pid()).since(before));
    } finally {
      pool.shutdownNow();
    }
  }

  private Histogram sendUntil(long end, int most, Request request, int thread) {
    Histogram nanos = new Histogram(3);
    try (FrontClient client = client(thread)) {
      for (int i = 0; i < most && System.nanoTime() - end < 0; i++) {
        nanos.recordValue(request.send(client, thread, i));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return nanos;
  }

  private FrontClient client(int thread) {
    return new FrontClient(callers.get(thread % callers.size()), server.frontUrl(), thread);
  }

  @Override
  public void close() {
    server.close();
  }
}
