package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DeployedCopiesTest {
  private final DeployedCopies first = new DeployedCopies();
  private final DeployedCopies second = new DeployedCopies();

  @Test
  void onlyTheLastCopyLeavesAnEmptyList() {
    assertThat(first.join()).isTrue();
    assertThat(second.join()).isFalse();

    assertThat(second.leave()).isFalse();
    assertThat(second.leave()).as("Payara announces an end twice").isFalse();
    assertThat(DeployedCopies.isAnyDeployed()).isTrue();

    assertThat(first.leave()).isTrue();
    assertThat(DeployedCopies.isAnyDeployed()).isFalse();
  }
}
