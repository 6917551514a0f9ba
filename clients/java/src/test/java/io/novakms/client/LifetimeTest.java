package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Named.named;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.math.BigInteger;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.bouncycastle.util.BigIntegers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;

/** A closed client leaves nothing behind, and disturbs nothing else. */
class LifetimeTest {
  private final InstanceKeys keys = TestKeys.random();
  private final FakeNode node = new FakeNode(keys.teePubkey());

  LifetimeTest() {
    node.answer = request -> Json.object().put("path", "a").put("context", "").put("key", "AQ==");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void closedClientsLetTheServerUnloadTheirApps(@TempDir Path directory) throws Exception {
    try (FakeChain chain = new FakeChain();
        LocalServer runtime = LocalServer.http()) {
      chain.instance(1, node.keys, node.node().url().toString(), true, 0);
      List<String> server = new ArrayList<>(List.of(Programs.JDK.resolve("java").toString()));
      // Jackson keeps its buffers softly, which a server gives up before it runs out of memory.
      server.addAll(List.of("-XX:SoftRefLRUPolicyMSPerMB=0", "-XX:TieredStopAtLevel=1"));
      server.addAll(List.of("-cp", System.getProperty("java.class.path"), Server.class.getName()));
      server.addAll(List.of(chain.url().toString(), runtime.url().toString()));

      assertThat(Programs.run(directory, Map.of(), server).lines())
          .containsExactly(
              "capsule: unloaded", "nodes: unloaded", "fallback: unloaded", "verifier: unloaded");
    }
  }

  @Test
  void threadsEndEvenIfExchangesWereCancelled() throws Exception {
    ThreadGroup app = new ThreadGroup("app");
    HttpRequest request = HttpRequest.newBuilder(node.node().url().resolve("/status")).build();
    Runnable impatient =
        () -> {
          Http http = new Http(Http.client());
          for (int micros = 1; micros < 4000; micros += 20) {
            Duration limit = Duration.of(micros, ChronoUnit.MICROS);
            catchThrowable(() -> http.send(request, limit));
          }
          http.release();
        };

    CompletableFuture.runAsync(impatient, task -> new Thread(app, task).start())
        .get(2, TimeUnit.MINUTES);

    Thread[] threads = new Thread[app.activeCount() + 1];
    for (Thread thread : Arrays.copyOf(threads, app.enumerate(threads))) {
      if (thread.getName().matches("nova-kms-client|HttpClient-.*")) {
        thread.join(Duration.ofSeconds(30).toMillis());
        assertThat(thread.isAlive()).as(thread.getName()).isFalse();
      }
    }
  }

  @Test
  void everyKindOfClientWorksAfterItOrAViewIsClosed() {
    try (LocalServer runtime = LocalServer.answering(exchange -> "{\"key\":\"AQ==\"}")) {
      NovaKms capsule = new CapsuleKms(new CapsuleApi(runtime.url()), true, Duration.ofMinutes(2));

      for (NovaKms kms : List.of(client(Nodes.listed(node.node())), capsule, new FakeKms("seed"))) {
        kms.within(Duration.ofSeconds(1)).close();
        assertThat(kms.derive("a", "", 1)).hasSize(1);

        kms.close();
        assertThat(kms.derive("a", "", 1)).hasSize(1);
      }
    }
  }

  static Stream<Named<UnaryOperator<NovaKms>>> views() {
    return Stream.of(
        named("within", kms -> kms.within(Duration.ofMinutes(2))),
        named("inFormat", kms -> kms.inFormat(2)),
        named("consistent", kms -> kms.consistent(false)));
  }

  @ParameterizedTest
  @MethodSource("views")
  void viewsOfRequestsShareOneConnectionUntilTheClientIsClosed(UnaryOperator<NovaKms> viewOf) {
    Set<Integer> ports = ConcurrentHashMap.newKeySet();
    LocalServer.Responder recording =
        exchange -> {
          ports.add(exchange.getRemoteAddress().getPort());
          return "{\"key\":\"AQ==\"}";
        };
    try (LocalServer runtime = LocalServer.answering(recording)) {
      NovaKms kms = new ClientSettings(name -> null).capsule(runtime.url(), true, NovaKms.DEADLINE);
      for (int request = 0; request < 20; request++) {
        try (NovaKms view = viewOf.apply(kms)) {
          view.derive("a", "", 1);
        }
      }
      // The JDK may return a connection to its pool only after the next request has started.
      assertThat(ports).hasSizeLessThan(10);

      Set<Integer> before = Set.copyOf(ports);
      kms.close();
      kms.derive("a", "", 1);
      assertThat(ports).hasSizeGreaterThan(before.size());
    }
  }

  @ParameterizedTest
  @MethodSource("views")
  void viewsOfAClientOfNodesShareOneConnection(UnaryOperator<NovaKms> viewOf) {
    try (NovaKms kms = NovaKms.nodes(Nodes.listed(node.node()), keys)) {
      for (int request = 0; request < 20; request++) {
        try (NovaKms view = viewOf.apply(kms)) {
          view.derive("a", "", 1);
        }
      }
    }

    assertThat(node.ports).hasSizeLessThan(10);
  }

  @Test
  void threadsOfAConfigSourceShareOneClient() throws Exception {
    CompletableFuture<Void> isReading = new CompletableFuture<>();
    CompletableFuture<Void> mayEnd = new CompletableFuture<>();
    Map<String, String> settings =
        Map.of("via", "capsule", "capsule-url", node.node().url().toString());
    ConfiguredCluster cluster =
        new ConfiguredCluster(
            new ClientSettings(
                name -> {
                  if (isReading.complete(null)) {
                    mayEnd.join();
                  }
                  return settings.get(name.replace(ClientSettings.PREFIX, ""));
                }));
    FutureTask<NovaKms> second = new FutureTask<>(cluster::get);

    var first = Background.call(cluster::get);
    try {
      isReading.get(1, TimeUnit.MINUTES);
      Background.untilItWaitsForALock(second);
    } finally {
      mayEnd.complete(null);
    }

    assertThat(first.get(1, TimeUnit.MINUTES)).isSameAs(second.get(1, TimeUnit.MINUTES));
  }

  /** A bean's {@code @PreDestroy} method runs after the app's config sources were closed. */
  @Test
  void lateReadsOfAClosedConfigSourceKeepNoConnection() {
    Set<Integer> ports = ConcurrentHashMap.newKeySet();
    LocalServer.Responder recording =
        exchange -> {
          ports.add(exchange.getRemoteAddress().getPort());
          return "{\"value\":\"YQ==\"}";
        };
    try (LocalServer runtime = LocalServer.answering(recording)) {
      Map<String, String> settings =
          Map.of("via", "capsule", "capsule-url", runtime.url().toString());
      NovaKmsConfigSource source =
          new NovaKmsConfigSource(
              new ConfiguredCluster(
                  new ClientSettings(
                      name -> settings.get(name.replace(ClientSettings.PREFIX, "")))));

      source.close();
      for (int read = 0; read < 20; read++) {
        assertThat(source.getValue("nova-kms/a")).isEqualTo("a");
      }

      // The system may give a port to a later connection again.
      assertThat(ports).hasSizeGreaterThan(10);
    }
  }

  @Test
  void closedClientReleasesItsResourcesAfterEachCall() {
    AtomicInteger releases = new AtomicInteger();
    Lifetime lifetime = new Lifetime(releases::incrementAndGet);

    lifetime.close(false);
    lifetime.run(() -> assertThat(releases).hasValue(1));

    assertThat(releases).hasValue(2);
  }

  @Test
  void runningCallFinishes() throws Exception {
    NovaKms kms = client(Nodes.listed(node.node()));
    CompletableFuture<Void> arrived = new CompletableFuture<>();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    node.beforeAnswer =
        () -> {
          arrived.complete(null);
          closed.orTimeout(1, TimeUnit.MINUTES).join();
        };
    CompletableFuture<byte[]> key = Background.call(() -> kms.derive("a", "", 1));
    arrived.get(1, TimeUnit.MINUTES);

    kms.close();
    closed.complete(null);

    assertThat(key.get(1, TimeUnit.MINUTES)).containsExactly(1);
  }

  @Test
  void resourcesAreReleasedOnceAfterTheLastBackgroundTask() {
    AtomicInteger releases = new AtomicInteger();
    Lifetime lifetime = new Lifetime(releases::incrementAndGet);
    List<Runnable> probes = new ArrayList<>();
    lifetime.run(() -> lifetime.covering(probes::add).execute(() -> {}));

    lifetime.close(false);
    assertThat(releases).hasValue(0);
    probes.get(0).run();

    assertThat(releases).hasValue(1);
  }

  @Test
  void otherClientOfTheSameNodesKeepsWorking() throws Exception {
    try (FakeChain chain = new FakeChain()) {
      chain.instance(1, node.keys, node.node().url().toString(), true, 0);
      Nodes shared =
          Nodes.registered(chain.url(), FakeChain.CONTRACT, BigInteger.ONE).pinnedTo("none");
      try (NovaKms other = client(shared)) {
        client(shared).close();

        assertThat(other.derive("a", "", 1)).containsExactly(1);
      }
    }
  }

  @Test
  void callersHttpClientStaysOpen() throws Exception {
    HttpClient http = HttpClient.newHttpClient();

    NovaKms.nodes(Nodes.listed(node.node()), keys, http).close();

    HttpRequest request = HttpRequest.newBuilder(node.node().url().resolve("/status")).build();
    assertThat(http.send(request, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
  }

  private NovaKms client(Nodes nodes) {
    return NovaKms.nodes(nodes, keys).within(Duration.ofMinutes(2));
  }

  /** Deploys and undeploys apps as a server does. Its arguments are a provider and a runtime. */
  static final class Server {
    private static final int MAX_COLLECTIONS = 150;

    private Server() {}

    public static void main(String[] urls) throws Exception {
      Map<String, String> settings = new HashMap<>();
      Consumer<Map<String, String>> add =
          more -> more.forEach((name, value) -> settings.put(ClientSettings.PREFIX + name, value));
      add.accept(Map.of("via", "capsule", "capsule-url", urls[1]));
      report("capsule", settings);
      add.accept(Map.of("via", "nodes", "rpc-url", urls[0], "kms-app-id", "1"));
      add.accept(Map.of("registry", FakeChain.CONTRACT, "cluster-key", "none"));
      report("nodes", settings);
      add.accept(Map.of("cluster-key", FakeChain.CONTRACT, "fallback-nodes", urls[1]));
      report("fallback", settings);
      report("verifier", Map.of("verifier", urls[0]));
    }

    /** A remaining thread would keep the loader as its context class loader. */
    private static void report(String name, Map<String, String> settings) throws Exception {
      ReferenceQueue<ClassLoader> collected = new ReferenceQueue<>();
      WeakReference<ClassLoader> app = new WeakReference<>(deployAndUndeploy(settings), collected);
      for (int i = 0; i < MAX_COLLECTIONS && collected.remove(200) == null; i++) {
        System.gc();
      }
      System.out.println(name + (app.refersTo(null) ? ": unloaded" : ": still in memory"));
    }

    @SuppressWarnings("unchecked")
    private static ClassLoader deployAndUndeploy(Map<String, String> settings) throws Exception {
      URL[] war =
          Stream.of(
                  UndeployedApp.class,
                  NovaKms.class,
                  JsonNode.class,
                  JsonFactory.class,
                  JsonProperty.class,
                  BigIntegers.class)
              .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
              .toArray(URL[]::new);
      try (URLClassLoader loader = new URLClassLoader(war, ClassLoader.getPlatformClassLoader())) {
        Thread.currentThread().setContextClassLoader(loader);
        Object app = loader.loadClass(UndeployedApp.class.getName()).getConstructor().newInstance();
        ((Consumer<Map<String, String>>) app).accept(settings);
        ((AutoCloseable) app).close();
        return loader;
      } finally {
        Thread.currentThread().setContextClassLoader(ClassLoader.getSystemClassLoader());
      }
    }
  }
}
