package io.novakms.bench;

import io.novakms.auth.CallerKind;
import io.novakms.auth.ClientAddress;
import io.novakms.model.AppId;
import io.novakms.peer.PeerHttp;
import io.novakms.store.TestStores;
import io.novakms.testing.NodeEntry;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.URI;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * The CPU time for a page of 1,000 keys at a random position, in a large and in a small app. It
 * covers the whole request from the proof to the sealed response, without an application server.
 */
final class PagingPart implements Part {
  private static final int PAGE = 1_000;
  private static final int SMALL = 10_000;
  private static final int LARGE = 1_000_000;
  private static final int PAGES_PER_MEASUREMENT = 2_000;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final ClientAddress CLIENT =
      new ClientAddress(InetAddress.getLoopbackAddress(), false);

  @Override
  public String name() {
    return "paging";
  }

  @Override
  public void measure(Settings settings, Report report) {
    Map<String, String> limits =
        Map.of("MAX_APP_STORAGE_BYTES", "1GB", "RATE_LIMIT_PER_MINUTE", "10000000");
    TestNode node =
        new TestNode(TestSettings.with(limits), Clock.systemUTC(), System::nanoTime, Runnable::run);
    App small = new App(node, AppId.of(2), SMALL);
    App large = new App(node, AppId.of(3), LARGE);
    double smallMicros = 0;
    double largeMicros = 0;
    // Round 0 is the warm-up.
    for (int round = 0; round <= settings.measurements(); round++) {
      node.heart.open();
      double share = round == 0 ? 0 : 1e-3 / PAGES_PER_MEASUREMENT / settings.measurements();
      for (int i = 0; i < PAGES_PER_MEASUREMENT; i++) {
        smallMicros += share * small.pageNanos();
        largeMicros += share * large.pageNanos();
      }
    }
    report.add(Figure.of(name(), "a page of 1,000 from 10,000 keys", smallMicros, "µs"));
    report.add(Figure.of(name(), "a page of 1,000 from 1,000,000 keys", largeMicros, "µs"));
    report.add(
        Target.below(
            "a page from 1,000,000 keys, against 10,000", 2, largeMicros / smallMicros, "times"));
  }

  /** An app whose keys were written out of order, so that neighbours are apart in memory. */
  private static final class App {
    private final SplittableRandom random = new SplittableRandom(48);
    private final TestNode node;
    private final NodeEntry entry;
    private final TestCaller caller;
    private final int keys;

    App(TestNode node, AppId id, int keys) {
      this.node = node;
      this.entry = new NodeEntry(node.graph, Clock.systemUTC());
      this.caller = new TestCaller(CallerKind.APP, node);
      this.keys = keys;
      node.registry.put(caller.wallet(), () -> caller.instanceOf(id));
      for (long i = 0; i < keys; i++) {
        // The factor shares no divisor with the key count, so this visits every number once.
        TestStores.put(node.store, id, Samples.key((int) (i * 617_707 % keys)), new byte[1], 0);
      }
    }

    long pageNanos() {
      String after = Samples.key(random.nextInt(keys - PAGE));
      PeerHttp.Request request =
          new PeerHttp.Request(
              URI.create("http://node/kms/data?limit=" + PAGE + "&after=" + after),
              caller.proof(node.nonces.issue(CLIENT)),
              Optional.empty());
      long begun = THREADS.getCurrentThreadCpuTime();
      PeerHttp.Answer answer = entry.answer("127.0.0.1", request);
      long taken = THREADS.getCurrentThreadCpuTime() - begun;
      if (answer.status() != PeerHttp.Head.OK || answer.body().length < PAGE * after.length()) {
        throw new IllegalStateException("the node returned no full page: " + answer.status());
      }
      return taken;
    }
  }
}
