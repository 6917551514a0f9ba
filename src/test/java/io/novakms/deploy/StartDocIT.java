package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands of the operators' guide on the cluster that its first page sets up. */
@Tag("long")
class StartDocIT {
  private static final String ALERT = "## Optional: the first alert";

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

  @Test
  void firstClusterIsBackedUpAndRepaired() throws Exception {
    String start = GuideCommands.pages("start");
    String pages = start.substring(0, start.indexOf(ALERT)) + GuideCommands.pages("backups");

    assertThat(GuideCommands.run("backups", pages))
        .containsSubsequence("deleted", "opens completely", "Copied 1 of 1", "opens completely")
        .endsWith("hello, cluster");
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
