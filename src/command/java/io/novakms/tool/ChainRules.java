package io.novakms.tool;

import io.novakms.config.KmsConfig;
import io.novakms.model.Wallet;
import io.novakms.node.Finding;
import io.novakms.registry.MissingContract;
import io.novakms.registry.tx.PatientRpc;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the reasons for which nodes can't rely on a chain. */
public final class ChainRules {
  private static final String PAGE = "See docs/guide/chain.md#what-the-chain-must-do.";

  private ChainRules() {}

  /**
   * Returns a finding if the chain makes no new blocks, and a node's settings need them.
   *
   * @param confirms whether {@code CHAIN_CONFIRMATIONS} is above 0
   * @param limitsAge whether {@code CHAIN_MAX_AGE_SECONDS} is above 0
   */
  public static Optional<Finding> checkBlocks(ChainPace pace, boolean confirms, boolean limitsAge) {
    if (!pace.lacksBlocks() || !confirms && !limitsAge) {
      return Optional.empty();
    }
    String summary =
        pace.production() == ChainPace.Production.ON_DEMAND
            ? "The chain makes no empty blocks."
            : "The chain has made no block for "
                + ChainPace.MAX_SILENCE.toSeconds()
                + " s: it makes no empty blocks, or it or its provider has stopped.";
    return Optional.of(
        Finding.critical(
            "no_empty_blocks",
            summary,
            limitsAge
                ? "Nodes can't open, and those that serve stop once the newest block is too old."
                : "A removed instance keeps its access without limit, because no block confirms the removal.",
            "Have the chain make a block at least every 12 s, even without transactions. Do not set"
                + " only CHAIN_MAX_AGE_SECONDS to 0, which hides removals. "
                + PAGE));
  }

  /** Returns a finding if the provider says that a contract of {@code settings} does not exist. */
  public static Optional<Finding> checkContracts(PatientRpc rpc, KmsConfig.Chain settings) {
    ChainProbe probe = new ChainProbe(rpc);
    return Stream.of(settings.appRegistry(), settings.kmsRegistry())
        .filter(probe::lacksCodeAt)
        .findFirst()
        .map(address -> probe.predatesShanghai() ? beforeShanghai() : missing(address));
  }

  private static Finding beforeShanghai() {
    return Finding.critical(
        "chain_before_shanghai",
        "The chain has not activated the Shanghai upgrade.",
        "The contracts can't run on it, so no node opens.",
        "Activate Shanghai, or use another chain. " + PAGE);
  }

  private static Finding missing(Wallet address) {
    return Finding.critical(
        "contract_missing",
        "The chain has no contract at " + address + ".",
        "No node opens.",
        "Check NODE_URL and the address. " + MissingContract.RESET_HINT + ".");
  }
}
