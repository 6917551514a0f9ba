package io.novakms.cluster;

import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.AppKeys;
import io.novakms.devnet.Capsules;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.NodeProbe;
import io.novakms.devnet.Operator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/** {@link OperatedNode}s on a chain of their own, and one app. */
final class OperatedCluster implements AutoCloseable {
  private static final Duration CALL = Duration.ofSeconds(30);

  private final List<OperatedNode> nodes = new ArrayList<>();
  private Devnet devnet;
  private CapsuleIdentity identity;
  private AppKeys app;
  private AppHttp http;

  /** Starts and registers a node of each release, and returns when all are healthy. */
  void start(Class<?> test, Map<String, String> more, List<Release> releases) {
    start(
        test,
        more,
        releases.stream()
            .<Consumer<OperatedNode>>map(
                release ->
                    node -> {
                      node.install(release);
                      node.start();
                    })
            .iterator());
  }

  /** Like {@link #start}, with {@code count} nodes under this build's {@code nova-kms server}. */
  void serve(Class<?> test, Map<String, String> more, int count) {
    start(
        test,
        more,
        Collections.<Consumer<OperatedNode>>nCopies(count, OperatedNode::serve).iterator());
  }

  /** Starts and registers a node with each of {@code starts}, and returns when all are healthy. */
  void start(Class<?> test, Map<String, String> more, Iterator<Consumer<OperatedNode>> starts) {
    devnet = Clusters.start(test);
    // From now on there is a block each second.
    devnet.addNodes(List.of());
    identity = devnet.addApp("wallets").identity();
    app = AppKeys.of(identity);
    http = AppHttp.trusting(devnet.certificateAuthority(), CALL);
    while (starts.hasNext()) {
      Path directory = devnet.file().resolveSibling("node-" + nodes.size());
      Map<String, String> settings = new HashMap<>(OperatedNode.settings(devnet, directory));
      settings.putAll(more);
      OperatedNode node = new OperatedNode(directory, devnet, settings);
      nodes.add(node);
      starts.next().accept(node);
    }
    nodes.forEach(node -> node.register(DevChain.FIRST_VERSION));
    nodes.forEach(node -> await().atMost(Clusters.DEADLINE).until(node::isHealthy));
  }

  List<OperatedNode> nodes() {
    return nodes;
  }

  /** Returns a client of the app for {@code node}, once that says who it is. */
  AppClient client(OperatedNode node) {
    return new AppClient(app, node.contact(), http);
  }

  /** Returns a shell in which this build's command finds the cluster, and has the owner's key. */
  TestShell asOwner() {
    return new TestShell()
        .with("NOVA_KMS_SETTINGS", settingsFile())
        .with("NOVA_KMS_KEY_FILE", devnet.file().resolveSibling("owner.key"));
  }

  /** Writes {@code cluster.env} and {@code owner.key}, and returns the first. */
  Path settingsFile() {
    new Operator(devnet);
    return devnet.file().resolveSibling("cluster.env").toAbsolutePath();
  }

  /** Writes the app's keys to {@code directory}, and returns the environment of a real client. */
  Map<String, String> clientSettings(Path directory) throws IOException {
    Path wallet = Files.writeString(directory.resolve("wallet.key"), identity.walletPrivateKey());
    Path tee = Files.writeString(directory.resolve("tee.key"), Capsules.privateKey(identity));
    JsonNode endorsement =
        new NodeProbe(devnet.certificateAuthority())
            .json(nodes.getFirst().contact().url(), "/.well-known/cluster-key")
            .orElseThrow();
    return Map.of(
        "NOVA_KMS_CLIENT_VIA", "nodes",
        "NOVA_KMS_CLIENT_CLUSTER_KEY", endorsement.required("signer").asString(),
        "NOVA_KMS_CLIENT_RPC_URL", devnet.chain().rpc().url().toString(),
        "NOVA_KMS_CLIENT_REGISTRY", devnet.chain().appRegistry().address().address(),
        "NOVA_KMS_CLIENT_KMS_APP_ID", devnet.chain().kmsAppId().toString(),
        "NOVA_KMS_CLIENT_CA_FILE", devnet.certificateAuthority().file().toString(),
        "NOVA_KMS_CLIENT_WALLET_KEY_FILE", wallet.toString(),
        "NOVA_KMS_CLIENT_TEE_KEY_FILE", tee.toString());
  }

  @Override
  public void close() {
    nodes.forEach(OperatedNode::close);
    if (devnet != null) {
      devnet.close();
    }
  }
}
