package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.Output;
import io.novakms.model.Wallet;
import io.novakms.testing.Members;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class MemberReportTest {
  private static final Wallet WALLET = Members.wallet(1);

  @Test
  void memberInItsGracePeriodShowsTheTimeLeftAndIsNotSafeToBuildOn() {
    MemberReport member = servingWith(1_830_000L);

    assertThat(member.state()).isEqualTo("grace: 30 min left");
    assertThat(member.isSettledWith(Set.of(WALLET))).isFalse();
  }

  @Test
  void causeOfTheGracePeriodIsKnownOnlyIfTheMemberStatesIt() {
    MemberReport member = servingWith(1_830_000L);
    assertThat(member.graceCause()).isEmpty();

    member.status().withObjectProperty("node").put("grace_cause", "out of sync");

    assertThat(member.graceCause()).contains("out of sync");
  }

  @Test
  void memberThatReadsTheChainServes() {
    MemberReport member = servingWith(null);

    assertThat(member.state()).isEqualTo("serving");
    assertThat(member.isSettledWith(Set.of(WALLET))).isTrue();
  }

  @Test
  void memberThatWaitsForConsentNamesTheCommandThatEndsTheWait() {
    MemberReport member = servingWith(null);
    assertThat(member.consentCommand()).isEmpty();

    member
        .status()
        .withObjectProperty("node")
        .put("service_available", false)
        .put("reason", "journal_needs_consent");

    assertThat(member.consentCommand())
        .contains("nova-kms node read-older-journal --node https://node");
  }

  @Test
  void troubleNamesWhatTheMemberSaysAboutItsUrlAndItsData() {
    MemberReport member = servingWith(null);
    member.status().withObjectProperty("node").putNull("url_problem");
    assertThat(member.trouble()).isEmpty();

    member
        .status()
        .withObjectProperty("node")
        .put("url_problem", "wrong")
        .put("data_problem", "lost");

    assertThat(member.trouble()).contains("wrong. lost");
  }

  private static MemberReport servingWith(Long graceLeftMs) {
    ObjectNode status = Output.object();
    status.putObject("cluster").put("total_instances", 1);
    status
        .putObject("node")
        .put("tee_wallet", WALLET.address())
        .put("service_available", true)
        .put("vouches", true)
        .put("grace_left_ms", graceLeftMs);
    return new MemberReport(WALLET, "https://node", status, "");
  }
}
