package io.novakms.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.model.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three enclaves without a disk lose everything. Custodians and a download bring it back. */
@Tag("long")
class BackupOverHttpIT {
  private static final Path DIRECTORY = Path.of("target", "clusters", "download").toAbsolutePath();
  private static final Duration PATIENCE = Duration.ofMinutes(5);
  private static final int NODES = 3;
  private static final List<String> KEYS =
      IntStream.range(0, 100).mapToObj(i -> "key/" + i).toList();

  @Test
  void everyValueOutlivesTheLossOfAllEnclaves() throws IOException {
    Devnet.Options options =
        Devnet.Options.in(DIRECTORY)
            .inEnclaves(EnclavesOfTests.areAllowed(DIRECTORY.resolveSibling("download-check")))
            .with("KMS_GATE_LEASE_SECONDS", "30")
            .with("KMS_OPERATORS", DevChain.OWNER.address());
    try (Devnet devnet = Devnet.start(options, Progress.SILENT)) {
      Custodians custodians = new Custodians(DIRECTORY.resolve("custodians"), devnet);
      String keys = custodians.makeKeys();
      devnet.addNodes(IntStream.rangeClosed(1, NODES).mapToObj(i -> plan(i, keys)).toList());
      DevnetApp app = devnet.addApp("wallets");
      DisasterStage stage = new DevnetDisasterStage(devnet, custodians);
      awaitAll(stage::serves, "a node does not serve");
      stage.fetchCustodyFile(0);
      KEYS.forEach(key -> stage.put(0, 0, key, key.getBytes(UTF_8)));
      Path backup = DIRECTORY.resolve("kms.backup");
      operate(devnet, 0, "backup", "--download", backup).ok();

      stage.killAll();
      IntStream.range(0, NODES).forEach(stage::start);
      awaitAll(node -> stage.whyClosed(node).startsWith(Reason.SECRET_LOST.code()), "not closed");
      for (String custodian : stage.custodians().subList(0, 2)) {
        assertThat(stage.give(custodian, 0).taken()).isTrue();
      }
      awaitAll(node -> stage.whyClosed(node).startsWith(Reason.JOURNAL_LOST.code()), "not closed");
      operate(devnet, 0, "restore", "--upload", backup).ok();
      awaitAll(stage::serves, "a node does not serve after the restore");

      // Each node lists its own copy, so this shows that the restore has pushed the records.
      for (int node = 0; node < NODES; node++) {
        assertThat(client(devnet, app, node).keys()).containsExactlyInAnyOrderElementsOf(KEYS);
      }
      for (String key : KEYS) {
        assertThat(stage.get(0, NODES - 1, key).orElseThrow()).asString(UTF_8).isEqualTo(key);
      }
    }
  }

  private static NodePlan plan(int number, String custodians) {
    return NodePlan.named("node-" + number)
        .with("KMS_CUSTODIANS", custodians)
        .with("KMS_CUSTODY_THRESHOLD", "2");
  }

  private static void awaitAll(IntPredicate condition, String otherwise) {
    SceneChecks.await(() -> IntStream.range(0, NODES).allMatch(condition), PATIENCE, otherwise);
  }

  private static AppClient client(Devnet devnet, DevnetApp app, int node) {
    return new AppClient(
        AppKeys.of(app.identity()),
        NodeContact.of(devnet.nodes().get(node)),
        AppHttp.trusting(devnet.certificateAuthority(), Duration.ofSeconds(30)));
  }

  /** Only the enclaves' proxy knows their registered URLs, so the test uses the node's front. */
  private static TestShell.Result operate(Devnet devnet, int node, Object... command)
      throws IOException {
    Path key = Files.writeString(DIRECTORY.resolve("operator.key"), DevChain.OWNER_PRIVATE_KEY);
    List<Object> words = new ArrayList<>(List.of("node"));
    words.addAll(List.of(command));
    words.addAll(List.of("--node", devnet.nodes().get(node).url(), "--unregistered"));
    return new TestShell()
        .with("NOVA_KMS_KEY_FILE", key)
        .with("KMS_CA_FILE", devnet.certificateAuthority().file())
        .run(words.toArray());
  }
}
