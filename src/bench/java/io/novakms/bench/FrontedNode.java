package io.novakms.bench;

import io.novakms.acceptance.MeasuredServer;
import io.novakms.testing.TestCaller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import org.HdrHistogram.Histogram;

/**
 * A node that is asked as in an enclave: by a front in plain HTTP, and with its keys behind the
 * Capsule API, which is emulated in this process.
 *
 * @param title what it is in the results
 * @param server its server
 * @param callers the instances of one app that ask it
 * @param headers the further headers of each request
 */
record FrontedNode(
    String title, MeasuredServer server, List<TestCaller> callers, Map<String, String> headers)
    implements AutoCloseable {
  /** One request. */
  @FunctionalInterface
  interface Request {
    /** Sends the request {@code number} of a client, counted from 0; returns its nanoseconds. */
    long send(FrontClient client, int thread, int number);
  }

  /**
   * Its first requests after a start.
   *
   * @param opened how long it took from the start of its process to the first 200
   * @param cpu what it took of the processors until then
   * @param nanos of each request, in their order
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Cold(Duration opened, Duration cpu, long[] nanos) {
    /** Returns this percentile of the requests' times, in milliseconds. */
    double millis(int percentile) {
      return Arrays.stream(nanos).sorted().toArray()[(nanos.length - 1) * percentile / 100] / 1e6;
    }
  }

  /**
   * Starts a node, and returns when it serves.
   *
   * @param variant follows the server's name in the title
   * @param java further options for its JVM
   */
  static FrontedNode start(
      MeasuredServer.Kind kind, String variant, Path war, String java, Settings settings) {
    String title = kind.title() + variant;
    Map<String, String> options =
        Map.of("KMS_WARM_UP_SECONDS", "10", "_JAVA_OPTIONS", settings.nodeOptions() + " " + java);
    String directory = "bench-enclave-" + title.toLowerCase(Locale.ROOT).replaceAll("\\W+", "-");
    MeasuredServer server = MeasuredServer.start(kind, directory, war, options);
    return new FrontedNode(title, server, server.callers(settings.threads()), Map.of());
  }

  /** Returns the same node, with clients whose Accept header makes it use JAX-RS. */
  FrontedNode withoutFastPath() {
    return new FrontedNode(title + ", JAX-RS", server, callers, Map.of("Accept", "application/*"));
  }

  /** Sends {@code count} requests from each of {@code threads} clients. */
  LoadDriver.Outcome send(Request request, int threads, int count) {
    return run(request, threads, Duration.ofHours(1), count);
  }

  /** Starts it anew, and has one client send {@code count} requests as soon as it serves. */
  Cold restart(Function<MeasuredServer, Duration> how, Request request, int count) {
    Duration opened = how.apply(server);
    Duration cpu = CpuTime.of(server.pid()).total();
    long[] nanos = new long[count];
    try (FrontClient client = client(0)) {
      for (int i = 0; i < count; i++) {
        nanos[i] = request.send(client, 0, i);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Cold(opened, cpu, nanos);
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
    return new FrontClient(
        callers.get(thread % callers.size()), server.frontUrl(), thread, headers);
  }

  @Override
  public void close() {
    server.close();
  }
}
