package io.novakms.devnet;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.cli.TestShell;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What three nodes of an enclave's image must survive. The first two have a journal. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class EnclaveClusterContract {
  private static final Duration DEADLINE = Duration.ofMinutes(10);
  private static final int FREE_BYTES = 16_384;

  private final String image;
  private final Path directory;
  private final DevChain chain;
  private final CertificateAuthority authority;
  private final AppKeys keys = AppKeys.random();
  private final List<EnclaveContainer> nodes = new ArrayList<>();
  private EnclaveHost host;

  EnclaveClusterContract(
      String image, Path directory, DevChain chain, CertificateAuthority authority) {
    this.image = image;
    this.directory = directory;
    this.chain = chain;
    this.authority = authority;
  }

  @BeforeAll
  void startNodes() throws IOException {
    Caddy.assumeInstalled();
    Path trial = directory.resolve("check");
    Namespaces namespaces = EnclavesOfTests.allowed(trial);
    host = new EnclaveHost(directory, namespaces, authority, chain.rpc().url());
    assumeTrue(host.canMount(trial), "Capsule's mount can't be imitated here");
    chain.registerInstance(
        chain.registerApp("app", Optional.empty(), Optional.empty()),
        DevChain.FIRST_VERSION,
        DevChain.NewInstance.verified(keys.wallet(), "https://app.test", keys.publicKey().spki()));
    for (int i = 0; i < 3; i++) {
      nodes.add(new EnclaveContainer(directory.resolve("node-" + i), host, chain));
    }
    for (int i = 0; i < 3; i++) {
      nodes.get(i).start(image, i < 2);
    }
    awaitAllServe("start");
  }

  @AfterAll
  void stopNodes() throws IOException {
    for (EnclaveContainer node : nodes) {
      node.close();
    }
    if (host != null) {
      host.close();
    }
  }

  @Test
  void nodesDeriveTheSameKey() {
    byte[] key = app(nodes.get(0)).derive("path", "", 32);

    assertThat(nodes).allMatch(node -> Arrays.equals(app(node).derive("path", "", 32), key));
  }

  @Test
  void onlyANodeWithAJournalRunsAsRoot() {
    assertThat(nodes).extracting(EnclaveContainer::userId).containsExactly(0, 0, 10_001);
  }

  @Test
  void nodesSurviveABurstOf5000ConnectionsThroughTheirFronts() throws Exception {
    for (EnclaveContainer node : nodes) {
      assertThat(node.front().burst("/status", 5000))
          .contains("\"200\"")
          .doesNotContain("none", "\"502\"");
    }

    awaitAllServe("burst");
  }

  /** The platform's front does not have our limits. */
  @Test
  void nodeServesBeside700ConnectionsThatNoFrontLimits() throws Exception {
    EnclaveContainer node = nodes.get(2);
    Path openFiles = Path.of("/proc/" + node.runtime().pid(), "fd");
    List<SocketChannel> held = new ArrayList<>();
    try {
      while (held.size() < 700) {
        held.add(SocketChannel.open(Relay.port(node.publishedPort())));
      }
      eventually(() -> assertThat(files(openFiles, "").size()).isGreaterThan(1400));

      assertThat(app(node).derive("path", "", 32)).hasSize(32);
    } finally {
      held.forEach(Relay::end);
    }
  }

  @Test
  void fullMountRefusesWritesLosesNothingAndHeals() throws Exception {
    EnclaveContainer node = nodes.get(0);
    AppClient app = app(node);
    byte[] value = "x".repeat(2 * FREE_BYTES).getBytes(UTF_8);
    eventually(() -> app.put("kept", value, 0));
    backUp(node).ok();
    Path backup = files(node.disk(), ".backup").get(0);
    byte[] content = Files.readAllBytes(backup);
    int free = (int) Files.getFileStore(node.disk()).getUsableSpace();
    Path filler = Files.write(node.disk().resolve("filler"), new byte[free - FREE_BYTES]);
    try {
      assertThat(backUp(node).err()).contains("KMS_DATA_DIR is full");
      // Writes succeed until the preallocated segments are used up.
      eventually(() -> assertThat(largeWrite(app)).isEqualTo("507"));
    } finally {
      Files.delete(filler);
    }

    eventually(() -> assertThat(largeWrite(app)).isEqualTo("stored"));
    awaitAllServe("space");
    assertThat(app.get("kept").orElseThrow().bytes()).isEqualTo(value);
    assertThat(files(node.disk(), ".backup")).containsExactly(backup);
    assertThat(backup).hasBinaryContent(content);
    assertThat(files(node.disk(), "former-")).isEmpty();
  }

  /** Returns the custody file, once the first node has one. */
  final String custodyFile() {
    NodeProbe probe = new NodeProbe(authority);
    URI node = nodes.get(0).contact().url();
    eventually(() -> assertThat(probe.code(node, "/custody")).contains(200));
    return probe.json(node, "/custody").orElseThrow().toString();
  }

  /** Returns "stored" if the node itself took a large value, and otherwise the status. */
  private static String largeWrite(AppClient app) {
    try {
      app.put("filling", new byte[700_000], 0);
      return "stored";
    } catch (AppCallException e) {
      return e.code().equals("not_replicated") ? "stored" : String.valueOf(e.status());
    }
  }

  /** Waits until each node takes a write that the next one returns. */
  private void awaitAllServe(String key) {
    for (int i = 0; i < nodes.size(); i++) {
      AppClient writer = app(nodes.get(i));
      AppClient reader = app(nodes.get((i + 1) % nodes.size()));
      byte[] value = {(byte) i};
      eventually(() -> writer.put(key, value, 0));
      eventually(() -> assertThat(reader.get(key).map(AppClient.Value::bytes)).contains(value));
    }
  }

  private AppClient app(EnclaveContainer node) {
    return new AppClient(keys, node.contact(), AppHttp.trusting(authority, DEADLINE));
  }

  private TestShell.Result backUp(EnclaveContainer node) throws IOException {
    Path key = Files.writeString(directory.resolve("operator.key"), DevChain.OWNER_PRIVATE_KEY);
    return new TestShell()
        .with("NOVA_KMS_KEY_FILE", key)
        .with("KMS_CA_FILE", authority.file())
        .run("node", "backup", "--keep", 1, "--node", node.contact().url(), "--unregistered");
  }

  private static List<Path> files(Path parent, String partOfName) throws IOException {
    try (Stream<Path> files = Files.list(parent)) {
      return files.filter(file -> file.getFileName().toString().contains(partOfName)).toList();
    }
  }

  private static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(DEADLINE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreException(AppCallException.class)
        .untilAsserted(assertion);
  }
}
