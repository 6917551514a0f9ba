package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.Output;
import io.novakms.node.Finding;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.safety.Inspection;
import io.novakms.tool.Machine;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** {@code cluster check} for a member with six confirmations, on a chain with blocks of 200 ms. */
class BlockRulesTest {
  private final MemoryRegistry chain = new MemoryRegistry();
  @AutoClose private final ScriptedProvider provider = ScriptedProvider.answering(chain);
  private final ObjectNode report = Output.object();

  @BeforeEach
  void describeTheChainAndTheMember() {
    chain.head = 5_000;
    chain.blockMillis = 200;
    report.putArray("settings").addObject().put("name", "CHAIN_CONFIRMATIONS").put("value", "6");
  }

  @Test
  void reportsThemForAMemberThatHasNotMeasuredTheChain() {
    assertThat(check())
        .extracting(Finding::nextStep)
        .singleElement()
        .asString()
        .contains("CHAIN_CONFIRMATIONS=60");
  }

  @Test
  void doesNotRepeatTheMembersOwnFinding() {
    report.putArray("findings").addObject().put("code", "few_confirmations");

    assertThat(check()).isEmpty();
  }

  private List<Finding> check() {
    Inspection found = new Inspection();
    try (JsonRpc rpc = Machine.provider(Machine.world(Optional.empty()), provider.url())) {
      new BlockRules(List.of(new MemberSafety("https://kms-1.example", report, "")), found)
          .check(new PatientRpc(rpc), progress -> {});
    }
    return found.findings();
  }
}
