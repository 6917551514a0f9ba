package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.auth.CallerKind;
import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.AppKeys;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodeContact;
import io.novakms.devnet.NodePlan;
import io.novakms.hostile.Attack;
import io.novakms.hostile.HostileClient;
import io.novakms.hostile.LongAttackContract;
import io.novakms.model.AppId;
import io.novakms.model.Reason;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.testing.OwnThread;
import io.novakms.testing.TestCaller;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * A node in a heap of 256 MB, with the limits that it sets itself for that, and with the collector
 * that Java chooses on most machines. Out of memory, its process would end. It has its keys in a
 * file and no TLS, since most of the time of long bodies would go there.
 */
@Tag("long")
class FullMemoryIT {
  private static final Duration CALL = Duration.ofSeconds(60);

  /** A little over half a region of the heap, the length that wasted most of it. */
  private static final byte[] VALUE = new byte[530_000];

  private static Devnet devnet;
  private static DevnetNode node;
  private static NodeContact contact;
  private static TestCaller greedy;
  private static List<AppClient> apps;

  @BeforeAll
  static void start() {
    new Random(0).nextBytes(VALUE);
    devnet = Clusters.start(FullMemoryIT.class);
    node =
        devnet.addNode(
            NodePlan.named("full")
                .unregistered()
                .withoutTls()
                .outsideEnclave()
                .with("KMS_KEYSTORE_FILE", devnet.file().resolveSibling("full.p12").toString())
                // So that few apps fill the store.
                .with("MAX_APP_STORAGE_BYTES", "25000000")
                .withJavaOptions(
                    "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"));
    Clusters.awaitClosed(node, Reason.NOT_REGISTERED);
    JsonNode self = Clusters.status(node).path("node");
    contact =
        new NodeContact(
            node.url(),
            Wallet.parse(self.path("tee_wallet").asString()),
            TeePublicKey.parse(self.path("tee_pubkey").asString()));
    devnet.chain().fund(contact.wallet(), DevChain.ONE_ETHER);
    register(devnet.chain().kmsAppId(), contact.wallet(), contact.publicKey());
    Clusters.awaitServing(node);
    greedy = newCaller();
    // What it writes now it can replace when the store is full, and read.
    attack().close();
    apps = fill();
    assertThat(apps).hasSizeGreaterThan(2);
  }

  @AfterAll
  static void stop() {
    devnet.close();
  }

  @Test
  void nodeWithAFullStoreServesWhileAnAppAsksForAllItCan() {
    CompletableFuture<Attack> attack =
        CompletableFuture.supplyAsync(FullMemoryIT::attack, OwnThread.EXECUTOR);
    do {
      apps.forEach(FullMemoryIT::assertServed);
    } while (!attack.isDone());
    attack.join().close();

    apps.forEach(FullMemoryIT::assertServed);
    assertThat(node.process().exitCode()).isEmpty();
  }

  @Tag("soak")
  @Test
  void nodeWithAFullStoreServesForAsLongAsAnAppAsksForAllItCan() {
    long end = System.nanoTime() + LongAttackContract.LONG.toNanos();
    try (Attack goesOn = attack()) {
      while (System.nanoTime() < end) {
        apps.forEach(FullMemoryIT::assertServed);
      }
      assertThat(goesOn.isUnderWay()).isTrue();
    }
    assertThat(node.process().exitCode()).isEmpty();
  }

  /** Returns when the app has asked once for all it can; then it begins again. */
  private static Attack attack() {
    return new HostileClient(node.url(), null).greedy(greedy);
  }

  /** Has one app after the other write until the store takes nothing more; returns those apps. */
  private static List<AppClient> fill() {
    List<AppClient> apps = new ArrayList<>();
    AppClient app = newApp(0);
    while (writesUntilFull(app) > 0) {
      apps.add(app);
      app = newApp(apps.size());
    }
    return apps;
  }

  private static int writesUntilFull(AppClient app) {
    for (int written = 0; ; written++) {
      try {
        app.put("value/" + written, VALUE, 0);
      } catch (AppCallException full) {
        assertThat(full.status()).as(full.getMessage()).isEqualTo(507);
        return written;
      }
    }
  }

  /** The app retries if the node has no memory for the request (503) or for its wait (429). */
  private static void assertServed(AppClient app) {
    await()
        .atMost(Clusters.DEADLINE)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(
            e -> e instanceof AppCallException busy && Set.of(429, 503).contains(busy.status()))
        .untilAsserted(
            () -> {
              assertThat(app.derive("a/key", "", 32)).hasSize(32);
              assertThat(app.get("value/0").orElseThrow().bytes()).isEqualTo(VALUE);
            });
    assertThat(node.health()).contains(200);
  }

  private static AppClient newApp(int number) {
    AppKeys keys = AppKeys.of(devnet.addApp("app-" + number).identity());
    return new AppClient(keys, contact, AppHttp.plain(CALL));
  }

  private static TestCaller newCaller() {
    AppId app = devnet.chain().registerApp("greedy", Optional.empty(), Optional.empty());
    TestCaller caller =
        new TestCaller(CallerKind.APP, contact.wallet(), contact.publicKey(), Clock.systemUTC());
    register(app, caller.wallet(), caller.publicKey());
    return caller;
  }

  private static void register(AppId app, Wallet wallet, TeePublicKey key) {
    DevChain.NewInstance instance =
        DevChain.NewInstance.verified(wallet, node.url().toString(), key.spki());
    devnet.chain().registerInstance(app, DevChain.FIRST_VERSION, instance);
  }
}
