package io.novakms.acceptance;

import static org.awaitility.Awaitility.await;

import io.novakms.auth.CallerKind;
import io.novakms.crypto.MasterSecret;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.AppKeys;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.NodeContact;
import io.novakms.model.AppId;
import io.novakms.registry.InstanceStatus;
import io.novakms.testing.TestCaller;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A node on a server that is set up by {@code server-config}, in a JVM that compiles for speed. Its
 * TEE is emulated in this process.
 */
public final class MeasuredServer implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * The JVM takes its options last, so that they win over those of the driver; the time of a
   * compiler's thread that ended would count as the node's. The secret is set, so that the node
   * serves again after a restart.
   */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "_JAVA_OPTIONS", "-XX:TieredStopAtLevel=4 -XX:-UseDynamicNumberOfCompilerThreads",
          "KMS_BOOTSTRAP", "wait",
          "MASTER_SECRET_HEX", "17".repeat(MasterSecret.BYTES),
          "KMS_ALLOW_SEED", "true",
          "KMS_NODE_TICK_SECONDS", "5",
          "REGISTRY_CACHE_TTL_SECONDS", "60");

  private final SingleNode node;
  private final BigInteger instance;

  /** Which server. */
  public enum Kind {
    /** Payara Micro. */
    PAYARA_MICRO("Payara Micro", PayaraMicro::prepared),
    /** Payara Micro 6, whichever version the build has chosen. */
    PAYARA_MICRO_6("Payara Micro 6", PayaraMicro::version6),
    /** WildFly. */
    WILDFLY("WildFly", WildFly::prepared);

    private final String title;
    private final Function<ServerPlan, ServerUnderTest> driver;

    Kind(String title, Function<ServerPlan, ServerUnderTest> driver) {
      this.title = title;
      this.driver = driver;
    }

    /** Returns the servers that the build ships with. */
    public static List<Kind> current() {
      return List.of(PAYARA_MICRO, WILDFLY);
    }

    /** Its name. */
    public String title() {
      return title;
    }
  }

  private MeasuredServer(SingleNode node, BigInteger instance) {
    this.node = node;
    this.instance = instance;
  }

  /**
   * Starts one; returns once it serves.
   *
   * @param name of its directory
   * @param war the application
   */
  public static MeasuredServer start(Kind kind, String name, Path war) {
    return start(kind, name, war, Map.of());
  }

  /** As above, with further {@code variables} in the environment of its process. */
  public static MeasuredServer start(
      Kind kind, String name, Path war, Map<String, String> variables) {
    return start(kind, Jdks.ofThisTest(), name, war, variables);
  }

  /** As above, on the JDK at {@code javaHome}. */
  public static MeasuredServer start(
      Kind kind, Path javaHome, String name, Path war, Map<String, String> variables) {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    variables.forEach((key, value) -> settings.merge(key, value, (one, more) -> one + " " + more));
    SingleNode node =
        SingleNode.prepare(name, javaHome, plan -> kind.driver.apply(with(war, plan)), settings);
    try {
      node.server().start();
      BigInteger instance = node.register();
      node.awaitServing();
      return new MeasuredServer(node, instance);
    } catch (RuntimeException | Error e) {
      node.close();
      throw e;
    }
  }

  private static ServerPlan with(Path war, ServerPlan plan) {
    return new ServerPlan(
        plan.javaHome(), plan.directory(), war.toAbsolutePath(), plan.tls(), plan.settings());
  }

  /** The chain, on which apps that call it have to be registered. */
  public DevChain chain() {
    return node.chain();
  }

  /** Clients of it, one for each instance of an app. */
  public List<AppClient> clients(List<AppKeys> instances) {
    NodeContact contact = new NodeContact(node.server().url(), node.wallet(), node.publicKey());
    AppHttp http = AppHttp.trusting(node.authority(), TIMEOUT);
    return instances.stream().map(keys -> new AppClient(keys, contact, http)).toList();
  }

  /** So many new instances of one app, which may call it. */
  public List<TestCaller> callers(int count) {
    List<TestCaller> callers =
        Stream.generate(
                () ->
                    new TestCaller(
                        CallerKind.APP, node.wallet(), node.publicKey(), Clock.systemUTC()))
            .limit(count)
            .toList();
    AppId app = chain().registerApp("callers", Optional.empty(), Optional.empty());
    chain()
        .registerInstances(
            app,
            DevChain.FIRST_VERSION,
            callers.stream()
                .map(
                    caller ->
                        DevChain.NewInstance.verified(
                            caller.wallet(), "http://app.example", caller.publicKey().spki()))
                .toList());
    return callers;
  }

  /** Where it listens for a front on this machine, in plain HTTP. */
  public URI frontUrl() {
    return node.server().frontUrl().orElseThrow();
  }

  /**
   * Stops it, and starts it again.
   *
   * @return how long it took from the start of its process to the first 200
   */
  public Duration restart() {
    node.server().stop();
    long start = System.nanoTime();
    node.server().start();
    awaitServingToFront();
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /**
   * Starts it again as a new enclave starts: the registry admits it later, here once its warm-up
   * has ended.
   *
   * @return how long it took from the start of its process to the first 200
   */
  public Duration restartUnregistered() {
    node.server().stop();
    chain().setInstanceStatus(instance, InstanceStatus.STOPPED);
    Supplier<String> logged = node.server().logFromNow();
    long start = System.nanoTime();
    node.server().start();
    await()
        .atMost(SingleNode.SOON)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> logged.get().contains("requests of its own in"));
    chain().setInstanceStatus(instance, InstanceStatus.ACTIVE);
    awaitServingToFront();
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** In an enclave no TLS reaches a node: it would have Java compile the server's code anew. */
  private void awaitServingToFront() {
    URI health = frontUrl().resolve("/health");
    await()
        .atMost(SingleNode.SOON)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> node.get(health).filter(answer -> answer.statusCode() == 200).isPresent());
  }

  /** The number of its process. */
  public long pid() {
    return node.server().process().orElseThrow().pid();
  }

  @Override
  public void close() {
    node.close();
  }
}
