package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.dev.ClusterOnAnvil.Node;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code nova-kms cluster check} and the other steps before production, on a real EVM. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class GoingLiveTest {
  private static final String SEED = "5a".repeat(32);

  @TempDir private Path directory;
  private DevChain chain;
  private ClusterOnAnvil cluster;
  private TestShell shell;

  @BeforeEach
  void deploy(Anvil anvil) throws IOException {
    chain = DevChain.deploy(anvil.url());
    cluster = new ClusterOnAnvil(chain, directory);
    shell = cluster.shell();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void unsafeMemberIsNamedToOperatorsOnly() throws IOException {
    Node usual = cluster.add();
    Node unsafe = cluster.add();
    usual.start(Map.of("MASTER_SECRET_HEX", SEED));
    unsafe.start(Map.of("KMS_WRITE_CONCERN", "local")).awaitGate("open");
    usual.awaitGate("open");
    Path stranger = Files.writeString(directory.resolve("stranger.key"), "77".repeat(32));

    assertThat(shell.run("cluster", "check").out())
        .contains(
            "Checked 2 of 2",
            "KMS_WRITE_CONCERN is local.\n  At: " + unsafe.url() + "\n",
            "KMS_WRITE_CONCERN differs",
            "local at " + unsafe.url(),
            "Not checked")
        .containsOnlyOnce(" differs")
        .doesNotContain(SEED);
    assertThat(codes(shell.run("cluster", "check", "--json", "--key", stranger)))
        .contains("member_not_checked")
        .doesNotContain("weak_write_concern", "seed_set", "no_recent_backup");
  }

  @Test
  void passesOnlyOnceEveryFindingIsFixedOrWaived() throws IOException {
    Node node = cluster.add().start(Map.of("MASTER_SECRET_HEX", SEED)).awaitGate("open");
    shell.run("cluster", "status", "--wait").ok();
    List<String> others = new ArrayList<>(codes(shell.run("cluster", "check", "--json")));
    others.remove("no_recent_backup");
    String waivers = "--waive=tpyo, " + String.join(",", others).toUpperCase(Locale.ROOT);

    Result before = shell.run("cluster", "check", "--json", waivers);
    assertThat(codes(before)).containsExactly("no_recent_backup");
    assertThat(before.err()).contains("tpyo matches no finding");

    shell.run("node", "backup", "--node", node.url()).ok();
    assertThat(
            shell
                .run("cluster", "check", "--json", waivers)
                .json()
                .path("waived")
                .findValuesAsString("code"))
        .contains("owner_key_public", "few_members");
  }

  @Test
  void leftoverJournalsAndAnOversizedQuotaAreReported() throws IOException {
    Node node = cluster.add();
    node.start(Map.of("MASTER_SECRET_HEX", SEED, "KMS_APP_STORAGE_EXCEPTIONS", "7=900GB"));
    node.awaitGate("open").store("key", "value");
    shell.run("cluster", "status", "--wait").ok();
    assertThat(shell.run("cluster", "check").out())
        .contains("quota_exceeds_store")
        .doesNotContain(".segment", "older release");

    Path data = directory.resolve(node.wallet().address()).resolve("data");
    String other = "journal-" + "a".repeat(16) + "-" + "b".repeat(16) + "-";
    Files.createFile(data.resolve(other + "000000000001.segment"));
    Files.createFile(data.resolve("former-1-" + other + "000000000001.segment"));

    assertThat(shell.run("cluster", "check").out())
        .contains("no longer uses " + other, "no longer uses former-1-" + other, " days old");
  }

  @Test
  void confirmationsOnAChainWithoutEmptyBlocksAreReported() throws IOException {
    Node node = cluster.add().start(Map.of("MASTER_SECRET_HEX", SEED)).awaitGate("open");
    assertThat(codes(shell.run("cluster", "check", "--json"))).doesNotContain("no_empty_blocks");
    node.stop();
    chain.mine(2);

    node.start(Map.of("MASTER_SECRET_HEX", SEED, "CHAIN_CONFIRMATIONS", "2")).awaitGate("open");

    assertThat(shell.run("cluster", "check").out())
        .contains("no_empty_blocks", "keeps its access without limit");
  }

  /** The contracts return 1, return 2, revert, and return nothing. 0xef0100 is a delegation. */
  @Test
  void ownerIsASingleKeyUnlessItIsAContractThatMayNeedSeveral() {
    String next = "0x" + "c4".repeat(20);
    shell.run("registry", "transfer", next, "--yes").ok();

    for (String single : List.of("0x", "0xef0100" + "11".repeat(20), "0x60015f5260205ff3")) {
      chain.rpc().call("anvil_setCode", next, single);
      assertThat(codes(shell.run("cluster", "check", "--json"))).contains("owner_single_key");
    }
    for (String other : List.of("0x60025f5260205ff3", "0x5f5ffd", "0x00")) {
      chain.rpc().call("anvil_setCode", next, other);
      assertThat(shell.run("cluster", "check").out())
          .contains("owning contract " + next)
          .doesNotContain("owner_single_key");
    }
  }

  @Test
  void secretNeedsAMeasurementOrAPinOnceTheClusterHasAnImage() throws IOException {
    Runbook book = new Runbook("scripts.md", shell, directory);
    book.run("nova-kms init-app shop").ok();
    book.run("nova-kms registry register --app 2 --identity shop").ok();
    shell
        .run("registry", "enroll", "image", "--app=1", "--measurement", "ab".repeat(32), "--yes")
        .ok();
    cluster.add().start(Map.of("MASTER_SECRET_HEX", SEED)).awaitGate("open");
    String refusal = "Name the nodes' image with --measurement, or add --measurement none";

    assertThat(shell.piping("1").run("secret", "set", "a", "--app=2").err()).contains(refusal);
    assertThat(shell.piping("a=1").run("secret", "import", "-", "--app=2").err()).contains(refusal);
    assertThat(shell.run("secret", "list", "--app=2", "--json").ok().out())
        .contains("\"secrets\":[]");

    shell.piping("1").run("secret", "set", "a", "--app=2", "--measurement", "none").ok();
    String falsePin = "--cluster-key=0x" + "11".repeat(20);
    assertThat(shell.piping("1").run("secret", "set", "b", "--app=2", falsePin).err())
        .contains("no certificate from the pinned cluster key");
  }

  @Test
  void stagingAppOfTheGuideHasItsOwnKeys() throws IOException {
    Runbook book = new Runbook("scripts.md", shell, directory);
    book.run("nova-kms init-app shop").ok();
    book.run("nova-kms registry register --app 2 --identity shop").ok();
    String keys = directory.resolve("staging-keys").toString();
    book.set("keys", keys);
    book.commands("Run staging beside production")
        .forEach(line -> book.run(line.replace("staging-keys", "$keys")).ok());
    cluster.add().start(Map.of("MASTER_SECRET_HEX", SEED)).awaitGate("open");

    assertThat(shell.run("derive", "database", "--app-keys", keys).ok().out())
        .isNotEqualTo(book.run("nova-kms derive database --app-keys shop").ok().out());
  }

  private static List<String> codes(Result failed) {
    assertThat(failed.status()).as(failed.err()).isOne();
    return StrictJson.value(failed.out()).path("findings").findValuesAsString("code");
  }
}
