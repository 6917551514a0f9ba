package io.novakms.deploy;

import static io.novakms.deploy.GuideCommands.block;
import static io.novakms.deploy.GuideCommands.following;
import static io.novakms.deploy.GuideCommands.replaced;
import static io.novakms.deploy.GuideCommands.script;
import static io.novakms.deploy.GuideCommands.section;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands of the operators' guide on the cluster that its first page sets up. */
@Tag("long")
class StartDocIT {
  private static final String ALERT = "## Optional: the first alert";
  private static final String ANVIL =
      "anvil --block-time 1 --state chain.json --state-interval 30 > chain.log 2>&1 &";

  /** Nodes that run for minutes need no optimizing compiler. WarmStartIT tests the warm-up. */
  private static final String[] QUICK_NODES = {
    "JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1", "KMS_WARM_UP_SECONDS=0"
  };

  /** The recipient of the fees, here the guide's owner, gets the development chain's ether. */
  private static final String GETH =
      """
      geth --dev --dev.period 1 --dev.gaslimit 60000000 --http --ipcdisable --cache 64 \\
        --miner.pending.feeRecipient 0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266 \\
        --miner.gasprice 25000000000 --txpool.pricelimit 25000000000 > chain.log 2>&1 &
      for _ in $(seq 120); do grep -q 'HTTP server started' chain.log && break; sleep 1; done""";

  /** The pages share a cluster, because its start takes most of the time. */
  @Test
  void firstClusterAlertsAndIsBackedUpRepairedRotatedAndExtended() throws Exception {
    boolean alerts = Tool.isThere("prometheus");
    String alert =
        following(
            section("start", ALERT),
            Map.of(
                "Stop node 3", "stop_node 3; eventually fires KmsNodeDown",
                "Start the node again", "start_node 3; nova-kms cluster status --wait"));
    String backups =
        following(
            GuideCommands.pages("backups"),
            Map.of(
                "## A drill", "nightly; nightly",
                "stop node 3, delete `node-3/data`",
                    "stop_node 3; rm -r node-3/data; start_node 3"));
    String undoWithoutTheKey =
        replaced(section("backups", "## Undo an app's mistake"), "monday/greeting", "monday/none")
            .replaceAll("(?m)^(printf|nova-kms node) .*", "")
            .replaceAll("(?m)^nova-kms kv get .*", "if $0; then exit 1; fi");
    String members =
        following(
            replaced(GuideCommands.pages("members"), "remove WALLET", "remove $(wallet_of node-4)"),
            Map.of(
                "shows `not_registered`",
                "eventually shows 4 not_registered",
                "Stop the node first",
                "stop_node 4",
                "opens at the new URL",
                "eventually curl -fs -m 30 -o /dev/null --cacert ca/ca.pem https://127.0.0.1:9445/console/"));
    String pages =
        firstCluster()
            + (alerts ? alert : "")
            + nightlyJob(2)
            + replaced(backups, "## A dead disk", undoWithoutTheKey)
            + section("backups", "## A drill")
            + section("secrets", "## Set a secret")
            + GuideCommands.pages("operate", "rotate")
            + members;

    String printed = GuideCommands.run("start", pages, QUICK_NODES);

    assertThat(printed)
        .containsSubsequence(
            "3 of 3 members serve",
            "hello, cluster",
            "deleted",
            "opens completely",
            "Copied 1 of 1",
            "hello, cluster",
            "opens completely",
            "DB_PASSWORD",
            "generation 1",
            "4 of 4 members serve",
            "https://127.0.0.1:9445",
            "4 of 4 members serve");
    assertThat(Path.of("target/clusters/start/empty/backups").toFile().list())
        .filteredOn(name -> !name.contains("incomplete"))
        .hasSize(2);
    Assumptions.assumeTrue(alerts, "no alert was waited for: there is no prometheus on the PATH");
    assertThat(printed).contains("\"alertname\":\"KmsNodeDown\"");
  }

  @Test
  void keysValuesAndBudgetsReturnAfterAFireFromWhatTheManualSaysToKeep() throws Exception {
    String custodians = "--set KMS_CUSTODIANS=$(new_custodians) --set KMS_CUSTODY_THRESHOLD=2";
    String look = "custodian look backups/custody.json";
    String runbook =
        following(
            replaced(section("recover", "### Without journals"), look, look + " > ../look"),
            Map.of(
                "remove all former records", "create_nodes; replace_records",
                "Once a node shows `secret_lost`", "give_shares",
                "Once it shows `journal_lost`", "wait_overnight"));
    String pages =
        script("guide/fire.sh")
            + replaced(firstCluster(), "--dev-ca ca", "--dev-ca ca " + custodians)
            + nightlyJob(1)
            + block("nightly")
            + replaced(
                section("rotate", "## Routine rotation"),
                "rotate prepare",
                "rotate prepare --custody-file custody-1.json")
            + block("nova-kms cluster status --wait; use_the_cluster; nightly")
            + block("burn_all_but " + filesToKeep())
            + runbook
            + block("use_the_rebuilt_cluster");

    String printed = GuideCommands.run("fire", pages, QUICK_NODES);

    assertThat(printed)
        .containsSubsequence(
            "the node has the master secret again",
            "the nightly job exited with 1",
            "it is incomplete",
            "3 of 3 members serve",
            "hello, cluster",
            "budget 'daily' has no room");
    Path results = Path.of("target", "clusters", "fire");
    assertThat(Files.readAllLines(results.resolve("keys-after")))
        .hasSize(2)
        .doesNotHaveDuplicates()
        .isEqualTo(Files.readAllLines(results.resolve("keys-before")));
    assertThat(Files.readAllLines(results.resolve("reads")))
        .as("the app's reads: 3 means unavailable, and 4 would mean absent")
        .containsOnly("0:funded wallet", "3:")
        .endsWith("0:funded wallet");
  }

  /**
   * The guide's first cluster and rotation on geth, which demands Polygon's minimum tip here. It
   * shares this class with the other tests because the guide's ports are fixed.
   */
  @Test
  void firstClusterIsRotatedAndAnAgentPaysOnGeth() throws Exception {
    Assumptions.assumeTrue(
        Tool.isThere("geth") || "required".equals(System.getProperty("kms.geth")),
        "there is no geth on the PATH; .ci/geth installs one");
    String pages =
        replaced(firstCluster(), ANVIL, GETH)
            + GuideCommands.pages("rotate")
            + script("geth/payment.sh");

    assertThat(GuideCommands.run("geth", pages, QUICK_NODES))
        .containsSubsequence(
            "3 of 3 members serve",
            "hello, cluster",
            "generation 1",
            "the payee has 0x16345785d8a0000 wei on Geth/",
            "budget 'daily' has no room");
  }

  /** It shares this class with the other tests because the guide's ports are fixed. */
  @Test
  void guideOfThePreviousReleaseWorksOrNamesTheStep() throws Exception {
    assertThat(GuideCommands.run("released", ReleasedGuide.pages(), QUICK_NODES))
        .containsSubsequence(
            "3 of 3 members serve",
            "hello, cluster",
            "opens completely",
            "Copied 1 of 1",
            "DB_PASSWORD",
            "postgres://db.example/shop\nsk-example",
            "Verified OK",
            "Do the work here",
            "1 REVOKED",
            "generation 1");
  }

  private static String firstCluster() throws IOException {
    String start = GuideCommands.pages("start");
    return start.substring(0, start.indexOf(ALERT));
  }

  /** Defines the shell function {@code nightly} as the guide's job, with fewer backups to keep. */
  private static String nightlyJob(int keep) throws IOException {
    return block("nightly() {")
        + replaced(section("backups", "## Every night"), "--keep 30", "--keep " + keep)
        + block("}");
  }

  /** Returns the names in the second column of the guide's table, separated by blanks. */
  private static String filesToKeep() throws IOException {
    return section("backups", "## What to keep elsewhere")
        .lines()
        .filter(line -> line.startsWith("| "))
        .skip(1)
        .map(row -> row.split("\\|", -1)[2].replaceAll("[`,]", ""))
        .collect(Collectors.joining(" "));
  }
}
