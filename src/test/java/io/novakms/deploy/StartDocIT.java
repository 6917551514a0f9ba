package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands of the operators' guide on the cluster that its first page sets up. */
@Tag("long")
class StartDocIT {
  private static final String ALERT = "## Optional: the first alert";
  private static final String ANVIL = "anvil --block-time 1 > chain.log 2>&1 &";

  /** The recipient of the fees, here the guide's owner, gets the development chain's ether. */
  private static final String GETH =
      """
      geth --dev --dev.period 1 --http --ipcdisable --cache 64 \\
        --miner.pending.feeRecipient 0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266 \\
        --miner.gasprice 25000000000 --txpool.pricelimit 25000000000 > chain.log 2>&1 &
      for _ in $(seq 120); do grep -q 'HTTP server started' chain.log && break; sleep 1; done""";

  @Test
  void clusterOfOnesOwnHasAFirstValueAndAFirstAlert() throws Exception {
    boolean alerts = Tool.isThere("prometheus");
    String page = GuideCommands.pages("start");

    String printed =
        GuideCommands.run("start", alerts ? page : page.substring(0, page.indexOf(ALERT)));

    assertThat(printed).contains("3 of 3 members serve", "hello, cluster");
    Assumptions.assumeTrue(alerts, "no alert was waited for: there is no prometheus on the PATH");
    assertThat(printed).contains("\"alertname\":\"KmsNodeDown\"");
  }

  /**
   * The guide's first cluster and rotation on geth, which demands Polygon's minimum tip here. It
   * shares this class with the others because the guide's ports are fixed.
   */
  @Test
  void firstClusterIsRotatedAndAnAgentPaysOnGeth() throws Exception {
    Assumptions.assumeTrue(
        Tool.isThere("geth") || "required".equals(System.getProperty("kms.geth")),
        "there is no geth on the PATH; .ci/geth installs one");
    String start = GuideCommands.pages("start");
    assertThat(start).contains(ANVIL);
    String pages =
        start.substring(0, start.indexOf(ALERT)).replace(ANVIL, GETH)
            + GuideCommands.pages("rotate")
            + "```sh\n"
            + Files.readString(Path.of("src", "test", "resources", "geth", "payment.sh"))
            + "```";

    assertThat(GuideCommands.run("geth", pages))
        .containsSubsequence(
            "3 of 3 members serve",
            "hello, cluster",
            "generation 1",
            "the payee has 0x16345785d8a0000 wei on Geth/",
            "budget 'daily' has no room");
  }

  @Test
  void firstClusterIsBackedUpAndRepaired() throws Exception {
    String start = GuideCommands.pages("start");
    String pages = start.substring(0, start.indexOf(ALERT)) + GuideCommands.pages("backups");

    assertThat(GuideCommands.run("backups", pages))
        .containsSubsequence(
            "deleted", "opens completely", "Copied 1 of 1", "opens completely", "hello, cluster");
    assertThat(Path.of("target/clusters/backups/empty/backups").toFile().list())
        .filteredOn(name -> !name.contains("incomplete"))
        .hasSize(2);
  }

  @Test
  void firstClusterCanBeOperatedRotatedAndExtended() throws Exception {
    String start = GuideCommands.pages("start");
    String pages =
        start.substring(0, start.indexOf(ALERT))
            + GuideCommands.pages("operate", "rotate", "members");

    assertThat(GuideCommands.run("operate", pages))
        .contains("generation 1", "4 of 4 members serve");
  }
}
