package io.novakms.cli.keys;

import io.novakms.policy.Attested;
import io.novakms.policy.Budget;
import io.novakms.policy.NonceLimit;
import io.novakms.policy.Policy;
import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds hazards in a policy. It can't know what a contract really does, so a policy without
 * warnings is not necessarily safe.
 */
final class PolicyWarnings {
  /** The Unix time of Ethereum's first block, before which no allowance can be meant to start. */
  private static final BigInteger EARLIEST_SINCE = BigInteger.valueOf(1_438_269_988);

  /** In seconds this is the year 5138, and in milliseconds 1973. */
  private static final BigInteger LATEST_SINCE = BigInteger.valueOf(100_000_000_000L);

  private PolicyWarnings() {}

  static List<String> of(Policy policy) {
    List<String> warnings = new ArrayList<>(LockWarnings.of(policy));
    // These name no rule, and several rules may have the same one.
    Set<String> shared = new LinkedHashSet<>();
    for (Rule rule : policy.rules()) {
      shared.addAll(AddressWarnings.of(rule));
      shared.addAll(SwapWarnings.of(rule));
      shared.addAll(OperationWarnings.of(rule));
      for (Action action : Action.allOf(rule)) {
        String start = rule.path() + " allows " + action.name() + " ";
        LossWarnings.of(rule, action).forEach(clause -> warnings.add(start + clause));
      }
      if (rule instanceof TransactionRule transaction) {
        wildcard(transaction).ifPresent(warnings::add);
        transaction
            .nonceLimit()
            .flatMap(NonceLimit::growth)
            .flatMap(growth -> since(growth.since()))
            .ifPresent(clause -> warnings.add(rule.path() + " has a 'since' " + clause));
      }
    }
    warnings.addAll(shared);
    for (Budget budget : policy.budgets()) {
      if (mixesTokens(policy, budget.name())) {
        warnings.add(
            ("policy.budgets.%s adds up amounts of different tokens, whose units"
                    + " can differ greatly. Give each token its own budget.")
                .formatted(budget.name()));
      }
    }
    policy.attested().flatMap(PolicyWarnings::signers).ifPresent(warnings::add);
    return warnings;
  }

  private static Optional<String> wildcard(TransactionRule rule) {
    return Action.of(rule)
        .filter(action -> rule.isAnyContract() || rule.isAnyChain())
        .filter(action -> !KnownContracts.paysOnlyListed(action))
        .map(
            action ->
                ("%s allows %s in contracts of the app's choice. Use \"any\" only in a way out that"
                        + " pays listed recipients.")
                    .formatted(rule.path(), action.name()));
  }

  /** The same token on several chains may share a budget, so only those of one chain count. */
  private static boolean mixesTokens(Policy policy, String budget) {
    Map<BigInteger, Set<String>> byChain = new HashMap<>();
    for (Rule rule : policy.rules()) {
      Set<String> tokens = byChain.computeIfAbsent(rule.chainId(), none -> new HashSet<>());
      tokens.addAll(HeldTokens.chargedBy(rule, budget));
      if (rule instanceof TransactionRule transaction && transaction.charge().contains(budget)) {
        tokens.add(Currency.name(transaction.chainId()));
      }
    }
    return byChain.values().stream().anyMatch(tokens -> tokens.size() > 1);
  }

  private static Optional<String> since(BigInteger since) {
    if (since.compareTo(EARLIEST_SINCE) < 0) {
      return Optional.of(
          "so far in the past that the nonce limit has no effect. Use the current Unix time.");
    }
    return since.compareTo(LATEST_SINCE) > 0
        ? Optional.of("that looks like milliseconds, so the limit never rises. Use seconds.")
        : Optional.empty();
  }

  private static Optional<String> signers(Attested images) {
    if (images.signers().stream().anyMatch(Attested::provesNothing)) {
      return Optional.of(
          "policy.callers.attested lists a signer of zeros, which admits nobody. That is the PCR 8"
              + " of an unsigned image: sign the image, or list its measurement.");
    }
    return images.signers().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "policy.callers.attested lists signers. Renewing a signing certificate changes PCR 8,"
                + " even with the same key, and images signed with the new one can't use this key."
                + " Move funds and data before the certificate expires.");
  }
}
