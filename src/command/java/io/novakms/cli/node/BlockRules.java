package io.novakms.cli.node;

import io.novakms.model.ChainIds;
import io.novakms.node.BlockFindings;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.safety.Inspection;
import io.novakms.tool.ChainPace;
import io.novakms.tool.ChainRules;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Checks that the chain makes the blocks that the members' settings need. */
record BlockRules(List<MemberSafety> members, Inspection found) {
  /**
   * Watches the chain, and tells {@code progress} if that takes time.
   *
   * @return whether the provider has reported the id of a development chain
   */
  boolean check(PatientRpc rpc, Consumer<String> progress) {
    boolean isDevelopment = false;
    try {
      BigInteger id = rpc.quantity(RpcCall.of("eth_chainId"));
      isDevelopment = ChainIds.isDevelopment(id);
      check(ChainPace.measure(rpc, id, Clock.systemUTC(), progress));
    } catch (ChainException e) {
      found.warn(
          "chain_not_checked",
          "The chain's blocks could not be checked: " + e.getMessage() + ".",
          "If it makes no empty blocks, nodes close or miss removals.",
          "Try again, or use a provider that returns earlier blocks.");
    }
    return isDevelopment;
  }

  private void check(ChainPace pace) {
    if (pace.production() == ChainPace.Production.UNKNOWN) {
      found.skip("That the chain makes blocks while nobody sends a transaction.");
    }
    if (members.isEmpty()) {
      ChainRules.checkBlocks(pace, true, true).ifPresent(found::add);
    }
    for (MemberSafety member : members) {
      ChainRules.checkBlocks(
              pace, mayUse(member, "no_confirmations"), mayUse(member, "no_max_block_age"))
          .ifPresent(found::add);
      pace.interval().ifPresent(interval -> checkSettings(interval, member));
    }
  }

  /** A member reports these findings itself, unless it has just started. */
  private void checkSettings(Duration interval, MemberSafety member) {
    int confirmations = member.setting("CHAIN_CONFIRMATIONS").asInt(0);
    Duration maxAge = Duration.ofSeconds(member.setting("CHAIN_MAX_AGE_SECONDS").asInt(0));
    BlockFindings.of(interval, confirmations, maxAge).stream()
        .filter(finding -> !member.reports(finding.code()))
        .forEach(found::add);
  }

  /** A setting counts as used unless the member reports the finding that says that it is 0. */
  private static boolean mayUse(MemberSafety member, String findingIfZero) {
    return !member.reports(findingIfZero);
  }
}
