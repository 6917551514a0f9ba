package io.novakms.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.admin.AdminOperation;
import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.WalletKey;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodeContact;
import io.novakms.devnet.NodePlan;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** A chain with one-second blocks, and three real nodes whose journals hold the same records. */
final class RotationStage implements AutoCloseable {

  private static final int NODES = 3;
  private static final String HEAP = "2g";
  private static final Duration CALL_TIME = Duration.ofMinutes(2);
  private static final byte[] SECRET = Samples.bytes(MasterSecret.BYTES, 19);

  private final WalletKey operator = WalletKey.generate(CryptoProviders.available());
  private final Path directory;
  private final Devnet devnet;
  private final List<DevnetNode> nodes;

  /** Starts everything, and returns once all nodes serve. */
  RotationStage(Settings settings, int records) {
    // A node that found the keys of an earlier run would refuse to go back to generation 0.
    String run = "rotation-" + records + "-" + System.currentTimeMillis();
    directory = settings.directory().resolve(run).toAbsolutePath();
    devnet = Devnet.start(Devnet.Options.in(directory), System.out::println);
    try {
      BenchNodes plans = new BenchNodes(devnet, settings, directory, SECRET);
      AppId app = devnet.chain().registerApp("rotation", Optional.empty(), Optional.empty());
      FilledJournal journal =
          new FilledJournal(MasterSecret.of(SECRET), app, wallet(0), records, Samples.VALUE_BYTES);
      IntStream.range(0, NODES).forEach(node -> journal.writeTo(data(node), wallet(node)));
      nodes = devnet.addNodes(IntStream.range(0, NODES).mapToObj(n -> plan(plans, n)).toList());
      nodes.stream().map(BenchNodes::contact).toList().forEach(plans::register);
      nodes.forEach(BenchNodes::awaitServing);
    } catch (RuntimeException e) {
      devnet.close();
      throw e;
    }
  }

  List<DevnetNode> nodes() {
    return nodes;
  }

  /** Prepares a rotation, as {@code nova-kms rotate prepare} does. */
  void prepare() {
    NodeContact first = BenchNodes.contact(nodes.get(0));
    NodeAddress address = new NodeAddress(first.url(), first.wallet(), first.publicKey());
    try (HttpTransport transport = new HttpTransport(Optional.empty())) {
      NodeCaller caller = NodeCaller.asPerson(address, operator, transport);
      ObjectNode body = JsonNodeFactory.instance.objectNode();
      JsonNode proposal = call(caller, AdminOperation.ROTATE_PREPARE, body);
      body.put("hash", proposal.at("/rotation/hash").asText());
      call(caller, AdminOperation.ROTATE_CONFIRM, body);
    }
  }

  /** Sends the owner's transaction that commits the rotation. */
  void commit() {
    devnet.chain().resetMasterSecretHash();
  }

  @Override
  public void close() {
    devnet.close();
  }

  private static JsonNode call(NodeCaller caller, AdminOperation operation, ObjectNode body) {
    return caller.call("POST", "/admin/" + operation.word(), Optional.of(body), CALL_TIME);
  }

  private NodePlan plan(BenchNodes plans, int node) {
    return plans
        .withKeystore(plans.plan("node-" + node, HEAP))
        .withoutTls()
        .with("NODE_PRIVATE_KEY", Hex.encode(privateKey(node)))
        .with("KMS_DATA_DIR", data(node).toString())
        .with("KMS_MAX_STORE_BYTES", "1000000000")
        .with("KMS_OPEN_WITHOUT_SNAPSHOT", "true")
        .with("KMS_OPERATORS", operator.wallet().toString());
  }

  private Path data(int node) {
    return directory.resolve("data-" + node);
  }

  private static Wallet wallet(int node) {
    return WalletKey.of(privateKey(node), CryptoProviders.available()).wallet();
  }

  private static byte[] privateKey(int node) {
    return Samples.bytes(WalletKey.BYTES, 20 + node);
  }
}
