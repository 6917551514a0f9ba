package io.novakms.devnet;

import static org.awaitility.Awaitility.await;

import io.novakms.cluster.Release;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.testing.ImageSettings;
import io.novakms.testing.TestCustodians;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;

/** Emulated enclaves with the settings of a release's Dockerfile, and their providers. */
final class EnclaveCluster implements AutoCloseable {
  static final Duration DEADLINE = Duration.ofMinutes(10);

  /** The nodes' lease. The devnet's chain makes one block a second. */
  static final int LEASE_SECONDS = 60;

  private final TestCustodians custodians = new TestCustodians(3);
  private final Devnet devnet;
  private final HostedProviders providers;
  private final Operator operator;
  private final AppHttp http;

  /** Starts the chain and the providers, or skips the test if enclaves can't be emulated. */
  EnclaveCluster(Path directory) {
    EnclavesOfTests.allowed(directory.resolveSibling(directory.getFileName() + "-check"));
    this.devnet = Devnet.start(Devnet.Options.in(directory).inEnclaves(true), Progress.SILENT);
    this.providers = new HostedProviders(host(), devnet.chain().rpc().url());
    this.operator = new Operator(devnet);
    this.http = AppHttp.trusting(devnet.certificateAuthority(), Duration.ofMinutes(1));
  }

  /**
   * An enclave image.
   *
   * @param measured what its attestation documents show
   * @param arguments the build arguments, beside the operator and those that the build requires
   */
  record Image(Release release, EnclaveImage measured, Map<String, String> arguments) {}

  Devnet devnet() {
    return devnet;
  }

  EnclaveHost host() {
    return devnet.enclaveHost().orElseThrow();
  }

  HostedProviders providers() {
    return providers;
  }

  /** Returns the plan of a node that has the environment of {@code image}. */
  NodePlan plan(String name, Image image) {
    DevChain chain = devnet.chain();
    Map<String, String> arguments = new HashMap<>();
    arguments.putAll(ImageSettings.requiredArguments(custodians));
    arguments.put("NODE_URL", HostedProviders.NODE_URL);
    arguments.put("KMS_OPERATORS", DevChain.OWNER.address());
    arguments.putAll(image.arguments());
    arguments.put("NOVA_APP_REGISTRY_ADDRESS", chain.appRegistry().address().address());
    arguments.put("KMS_REGISTRY_ADDRESS", chain.kmsRegistry().address().address());
    arguments.put("KMS_APP_ID", chain.kmsAppId().toString());
    Map<String, String> settings = ImageSettings.of(serverConfig(image), arguments);
    settings.remove("JAVA_HOME");
    settings.put("KMS_WARM_UP_SECONDS", "0");
    settings.put("KMS_NODE_TICK_SECONDS", "4");
    settings.put("KMS_GATE_LEASE_SECONDS", Integer.toString(LEASE_SECONDS));
    NodePlan plan = NodePlan.named(name).running(image.measured());
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      plan = plan.with(setting.getKey(), setting.getValue());
    }
    return plan;
  }

  /** Starts nodes with the program of {@code image}; returns before they listen. */
  List<DevnetNode> start(Image image, List<NodePlan> plans) {
    return devnet.addEnclaves(plans, image.release().war(), serverConfig(image));
  }

  /** Returns the client of {@code app} for one node. It does not repeat a failed call. */
  AppClient client(DevnetApp app, DevnetNode node) {
    return new AppClient(AppKeys.of(app.identity()), NodeContact.of(node), http);
  }

  /** Returns the operator, who reaches the nodes at their registered URLs. */
  Operator operator() {
    return operator;
  }

  static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(DEADLINE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreException(AppCallException.class)
        .untilAsserted(assertion);
  }

  @Override
  public void close() {
    devnet.close();
    providers.close();
  }

  private static Path serverConfig(Image image) {
    return image.release().files().resolve("server-config");
  }
}
