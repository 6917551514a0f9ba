package io.novakms.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.dev.ClusterOnAnvil.Node;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.testing.AuditLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code nova-kms node} that bring data back, against real nodes. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class RecoveryCommandsTest {
  private static final Map<String, String> OLD = Map.of("MASTER_SECRET_HEX", "5a".repeat(32));
  private static final Map<String, String> ROTATED =
      Map.of("MASTER_SECRET_HEX", "5a".repeat(32) + "6b".repeat(32));

  @TempDir private Path directory;
  private DevChain chain;
  private ClusterOnAnvil cluster;
  private Node node;
  private Path backup;

  @BeforeEach
  void writeAValueAndABackup(Anvil anvil) throws IOException {
    chain = DevChain.deploy(anvil.url());
    cluster = new ClusterOnAnvil(chain, directory);
    node = cluster.add().start(OLD).awaitGate("open");
    node.store("kept", "before");
    backup = directory.resolve("kms.backup");
    run("backup", "--download", backup).ok();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void olderJournalAndOlderBackupsAreReadOnlyWithConsent() throws IOException {
    String name = run("backup", "--json").json().path("file").asString();
    assertThat(run("read-older-journal").status()).isEqualTo(1);
    node.stop();
    chain.resetMasterSecretHash();
    node.start(ROTATED).awaitGate("journal_needs_consent");
    assertThat(run("status").out()).containsPattern("older journal +unread");
    assertThat(cluster.shell().run("rotate", "status").status()).isEqualTo(1);

    AuditLines audit = new AuditLines();
    try {
      run("read-older-journal").ok();
      assertThat(node.awaitGate("open").app().get("kept").orElseThrow().bytes())
          .asString(UTF_8)
          .isEqualTo("before");

      assertThat(run("restore", name).err()).contains("--older-generation");
      assertThat(run("restore", "--upload", backup).err()).contains("--older-generation");
      assertThat(run("restore", name, "--older-generation").ok().out())
          .containsPattern("\n2 +1 +0 +0\n");
      assertThat(run("restore", "--upload", backup, "--older-generation").ok().out())
          .containsPattern("\n2 +1 +0 +0\n");
      assertThat(String.join("\n", audit.lines()))
          .contains("admin.read_older_journal", "admin.restore_older", "older generations allowed");
    } finally {
      audit.close();
    }
  }

  @Test
  void restoreSucceedsOnlyOnceAMajorityHoldsTheRecords(Anvil anvil) throws IOException {
    cluster.close();
    cluster =
        new ClusterOnAnvil(
            DevChain.deploy(anvil.url()), Files.createDirectory(directory.resolve("empty")));
    node = cluster.add();
    Node other = cluster.add();
    node.start(OLD);
    other.start(OLD).awaitGate("open");
    node.awaitGate("open");
    other.stop();

    Result alone = run("restore", "--upload", backup);
    assertThat(alone.status()).isEqualTo(1);
    assertThat(alone.out())
        .containsPattern("\n2 +1 +1 +0\n")
        .contains("missing  " + other.wallet());

    other.start(OLD).awaitGate("open");
    assertThat(run("restore", "--upload", backup).ok().out())
        .contains("the other node has everything")
        .doesNotContain("missing", ": 0 records");
    assertThat(other.status().at("/data_store/total_keys").asInt()).isEqualTo(1);
  }

  private Result run(Object... words) {
    return cluster
        .shell()
        .run(
            Stream.of(Stream.of("node"), Stream.of(words), Stream.of("--node", node.url()))
                .flatMap(some -> some)
                .toArray());
  }
}
