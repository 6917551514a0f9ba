package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.cli.DevApps;
import io.novakms.cli.TestShell.Result;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.AppClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms node} and {@code nova-kms cluster} against real nodes without a disk. */
class NodeCommandTest {
  private static final DevSetup OPTIONS = new DevSetup().withSeed("operators");
  private static DevCluster cluster;

  @TempDir private Path directory;

  @BeforeAll
  static void start() {
    cluster = OPTIONS.start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void drainedNodeServesNoAppUntilItIsResumed() {
    AppClient app = DevApps.app(cluster, 0);

    run(cluster, "drain", "--seconds", 5).ok();
    try {
      assertThatThrownBy(() -> app.derive("key", "", 32)).hasMessageContaining("drained");
      Result status = run(cluster, "status");
      assertThat(status.status()).isEqualTo(1);
      assertThat(status.out()).contains("closed: drained", cluster.node().wallet().address());
    } finally {
      run(cluster, "resume").ok();
    }

    assertThat(app.derive("key", "", 32)).hasSize(32);
    assertThat(run(cluster, "status", "--json").ok().json().path("serving").asBoolean()).isTrue();
  }

  @Tag("ci")
  @Test
  void downloadedBackupRestoresEveryValueOnAnEmptyNodeAndADamagedOneRestoresNone()
      throws IOException {
    Path file = directory.resolve("kms.backup");
    for (int i = 0; i < 4; i++) {
      DevApps.app(cluster, 0).put("value/" + i, value(i), 0);
    }
    JsonNode saved = run(cluster, "backup", "--download", file, "--json").ok().json();
    assertThat(file).hasSize(saved.path("bytes").asLong());
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 100] ^= 1;
    Path damaged = Files.write(directory.resolve("damaged.backup"), bytes);

    try (DevCluster empty = OPTIONS.start()) {
      AppClient app = DevApps.app(empty, 0);
      Result refused = run(empty, "restore", "--upload", damaged);
      assertThat(refused.status()).isEqualTo(1);
      assertThat(refused.err()).contains("damaged");
      assertThat(app.keys()).isEmpty();

      assertThat(run(empty, "restore", "--upload", file).ok().out())
          .containsPattern("\n2 +4 +4 +0\n");
      for (int i = 0; i < 4; i++) {
        assertThat(app.get("value/" + i).orElseThrow().bytes()).isEqualTo(value(i));
      }
    }
  }

  @Test
  void downloadNeverOverwritesAFile() throws IOException {
    Path file = Files.writeString(directory.resolve("kms.backup"), "precious");

    assertThat(run(cluster, "backup", "--download", file).err()).contains("already exists");
    assertThat(file).hasContent("precious");
  }

  @Test
  void walletThatIsNotAnOperatorIsRefusedAndLeavesNoFile() throws IOException {
    Path key = Files.writeString(directory.resolve("other.key"), "11".repeat(32));

    Result result = run(cluster, "backup", "--download", directory.resolve("b"), "--key", key);

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("not in KMS_OPERATORS");
    assertThat(directory.toFile().list()).containsExactly("other.key");
  }

  @Test
  void unreadableCaFileIsNamedWithoutAdviceToSkipTheRegistry() {
    Result result = run(cluster, "tick", "--ca", directory.resolve("absent.pem"));

    assertThat(result.err()).contains("absent.pem").doesNotContain("--unregistered");
  }

  @Test
  void nodeAtAnotherUrlThanTheRegisteredOneNeedsConsent() {
    String url = cluster.url().toString().replace("127.0.0.1", "localhost");

    Result refused = DevApps.ownerShell(cluster).run("node", "tick", "--node", url);

    assertThat(refused.err()).contains("The registry lists no node at", "--unregistered");
    DevApps.ownerShell(cluster).run("node", "tick", "--node", url, "--unregistered").ok();
  }

  @Test
  void clusterStatusShowsTheMemberAndNothingToRemove() {
    Result table = DevApps.ownerShell(cluster).run("cluster", "status").ok();

    assertThat(table.out())
        .containsPattern(cluster.node().wallet() + " +" + cluster.url() + " +serving")
        .contains("1 of 1 members serve")
        .doesNotContain("remove");
  }

  @Test
  void clusterStatusWaitsUntilTheMemberServesOrTheTimeIsOver() {
    run(cluster, "drain", "--seconds", 5).ok();

    Result late = DevApps.ownerShell(cluster).run("cluster", "status", "--wait", 1);
    Result served =
        DevApps.ownerShell(cluster)
            .onProgress("Waiting", () -> run(cluster, "resume").ok())
            .run("cluster", "status", "--wait", "--json");

    assertThat(late.status()).isEqualTo(1);
    assertThat(late.err()).contains("Gave up after 1 s: " + cluster.url() + " (closed: drained)");
    assertThat(late.out()).contains("0 of 1 members serve");
    assertThat(served.err()).contains(" of 300 s): " + cluster.url() + " (closed: drained)");
    assertThat(served.json().path("serving").asInt()).isOne();
  }

  @Test
  void replacementNamesItsNextStepAndRefusesAnUnknownWallet() {
    String url = cluster.url() + "/spare";
    Object[] known = {"cluster", "replace", cluster.node().wallet(), "--with", url, "--wait", 0};
    Object[] unknown = {"cluster", "replace", "0x" + "11".repeat(20), "--with", url};

    assertThat(DevApps.ownerShell(cluster).run(known).out()).contains("start the new node at");
    assertThat(DevApps.ownerShell(cluster).run(unknown).err()).contains("was never a node");
  }

  private static byte[] value(int seed) {
    byte[] value = new byte[600_000];
    new Random(seed).nextBytes(value);
    return value;
  }

  private static Result run(DevCluster at, Object... arguments) {
    Stream<Object> node = Stream.of("--node", at.url());
    return DevApps.ownerShell(at)
        .run(Stream.of(Stream.of("node"), Stream.of(arguments), node).flatMap(s -> s).toArray());
  }
}
