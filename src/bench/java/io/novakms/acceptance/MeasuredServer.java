package io.novakms.acceptance;

import io.novakms.auth.CallerKind;
import io.novakms.crypto.MasterSecret;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.AppKeys;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.NodeContact;
import io.novakms.model.AppId;
import io.novakms.testing.TestCaller;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node on a server that is set up by {@code server-config}, in a JVM that compiles for speed. Its
 * TEE is emulated in this process.
 */
public final class MeasuredServer implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * The JVM takes its options last, so that they win over those of the driver; the time of a
   * compiler's thread that ended would count as the node's.
   */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "_JAVA_OPTIONS", "-XX:TieredStopAtLevel=4 -XX:-UseDynamicNumberOfCompilerThreads",
          "KMS_BOOTSTRAP", "wait",
          "MASTER_SECRET_HEX", "17".repeat(MasterSecret.BYTES),
          "KMS_EMPTY_START", "accept",
          "KMS_ALLOW_SEED", "true",
          "KMS_NODE_TICK_SECONDS", "5",
          "REGISTRY_CACHE_TTL_SECONDS", "60");

  private final SingleNode node;

  private MeasuredServer(SingleNode node) {
    this.node = node;
  }

  /**
   * Starts a node on Payara Micro, and returns when it serves.
   *
   * @param name the name of its directory
   * @param war the application
   * @param variables further variables in the environment of its process
   */
  public static MeasuredServer start(String name, Path war, Map<String, String> variables) {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    variables.forEach((key, value) -> settings.merge(key, value, (one, more) -> one + " " + more));
    SingleNode node =
        SingleNode.prepare(
            name, Jdks.ofThisTest(), plan -> PayaraMicro.prepared(with(war, plan)), settings);
    try {
      node.server().start();
      node.register();
      node.awaitServing();
      return new MeasuredServer(node);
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

  /** Returns clients that call in plain HTTP, as the front of an enclave does. */
  public List<AppClient> frontClients(List<AppKeys> instances) {
    NodeContact contact = new NodeContact(frontUrl(), node.wallet(), node.publicKey());
    AppHttp http = AppHttp.plain(TIMEOUT);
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

  /** The number of its process. */
  public long pid() {
    return node.server().process().orElseThrow().pid();
  }

  @Override
  public void close() {
    node.close();
  }
}
