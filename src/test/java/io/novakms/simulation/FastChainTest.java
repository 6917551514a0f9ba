package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.http.api.StatusResource;
import io.novakms.node.Finding;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A node on a chain with five blocks a second, behind three providers at different heads. */
class FastChainTest {
  @AutoClose private QuietNodes nodes;

  @Test
  void nodeReportsConfirmationsThatWereChosenForSlowerBlocks() {
    assertThat(findingsWith("6"))
        .filteredOn(finding -> finding.code().equals("few_confirmations"))
        .singleElement()
        .extracting(Finding::nextStep)
        .asString()
        .contains("CHAIN_CONFIRMATIONS=60");
  }

  @Test
  void nodeServesWithTheValueThatItNames() {
    assertThat(findingsWith("60")).extracting(Finding::code).containsExactly("no_custodians");
  }

  @Test
  void statusNamesAProviderThatHasStoppedUntilItIsBack() {
    findingsWith("60");

    nodes.provider(2).silence(Long.MAX_VALUE);
    nodes.pass(Duration.ofMinutes(3));
    assertThat(findings())
        .filteredOn(finding -> finding.code().equals("provider_down"))
        .singleElement()
        .asString()
        .contains("Provider 2 in NODE_URL (chain-2:8545) can't be reached", "If another provider");

    nodes.provider(2).recover();
    nodes.pass(Duration.ofMinutes(1));
    assertThat(findings()).extracting(Finding::code).containsExactly("no_custodians");
  }

  private List<Finding> findingsWith(String confirmations) {
    Map<String, String> settings =
        Map.of(
            "NODE_URL",
            "http://chain-1:8545,http://chain-2:8545,http://chain-3:8545",
            "CHAIN_CONFIRMATIONS",
            confirmations);
    nodes = new QuietNodes(1, 1, settings, SimulatedChain.FAST_BLOCK);
    nodes.provider(2).lag(1);
    nodes.provider(3).lag(2);
    nodes.serving().pass(Duration.ofMinutes(1));
    return findings();
  }

  private List<Finding> findings() {
    StatusResource status = nodes.machines().get(0).node().bean(StatusResource.class);
    return status.status().at("/node/findings").valueStream().map(Finding::parse).toList();
  }
}
