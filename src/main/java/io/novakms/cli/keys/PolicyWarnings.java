package io.novakms.cli.keys;

import io.novakms.policy.Constraint;
import io.novakms.policy.ContractCall;
import io.novakms.policy.Policy;
import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import io.novakms.policy.TypedDataRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds common mistakes in a policy. It knows the standard token functions by name and can't know
 * what other contracts do, so a policy without warnings is not necessarily safe.
 */
final class PolicyWarnings {
  /** The position of the spender in the approvals of ERC-20, ERC-721, ERC-1155 and Permit2. */
  private static final Map<String, Integer> SPENDER =
      Map.of(
          "approve(address,uint256)", 0,
          "increaseAllowance(address,uint256)", 0,
          "setApprovalForAll(address,bool)", 0,
          "approve(address,address,uint160,uint48)", 1);

  /** The position of the recipient in the transfers of ERC-20 and ERC-721. */
  private static final Map<String, Integer> RECIPIENT =
      Map.of(
          "transfer(address,uint256)", 0,
          "transferFrom(address,address,uint256)", 1,
          "safeTransferFrom(address,address,uint256)", 1);

  private static final Pattern MOVES_TOKENS =
      Pattern.compile("(?i)transfer|approv|allowance|permit|WithAuthorization");

  private PolicyWarnings() {}

  static List<String> of(Policy policy) {
    List<String> warnings = new ArrayList<>();
    List<Rule> exits = policy.rules().stream().filter(PolicyWarnings::movesFunds).toList();
    if (!policy.rules().isEmpty() && exits.isEmpty()) {
      warnings.add(
          "There is no evident way to move funds out: no rule both pays for gas and sends ether or"
              + " tokens. Funds at this address may be locked forever.");
    } else if (!exits.isEmpty() && exits.stream().allMatch(PolicyWarnings::hasFixedNonceLimit)) {
      warnings.add(
          "Every way to move funds out has a nonce limit that never rises. Funds that are left when"
              + " it is reached are locked forever.");
    }
    policy.rules().forEach(rule -> openCounterparty(rule).ifPresent(warnings::add));
    return warnings;
  }

  private static boolean movesFunds(Rule rule) {
    if (rule instanceof TransactionRule transaction) {
      boolean movesTokens =
          transaction.call().filter(call -> isTokenAction(call.function().text())).isPresent();
      return transaction.maxFee().signum() > 0
          && (transaction.maxValue().signum() > 0 || movesTokens);
    }
    return rule instanceof TypedDataRule typed && isTokenAction(typed.type().name());
  }

  private static boolean isTokenAction(String name) {
    return MOVES_TOKENS.matcher(name).find();
  }

  private static boolean hasFixedNonceLimit(Rule rule) {
    return rule instanceof TransactionRule transaction
        && transaction.nonceLimit().filter(limit -> limit.growth().isEmpty()).isPresent();
  }

  private static Optional<String> openCounterparty(Rule rule) {
    if (rule instanceof TransactionRule transaction && transaction.call().isPresent()) {
      ContractCall call = transaction.call().get();
      String function = call.function().text();
      if (isOpen(call, SPENDER)) {
        return Optional.of(warning(rule, function, "spender"));
      }
      if (isOpen(call, RECIPIENT)) {
        return Optional.of(warning(rule, function, "recipient"));
      }
    }
    if (rule instanceof TypedDataRule typed) {
      String name = typed.type().name();
      boolean hasSpender =
          name.startsWith("Permit") || typed.primary().members().containsKey("spender");
      if (hasSpender && !isFixed(typed.fields().on("spender"))) {
        return Optional.of(warning(rule, name, "spender"));
      }
      if (name.endsWith("WithAuthorization") && !isFixed(typed.fields().on("to"))) {
        return Optional.of(warning(rule, name, "recipient"));
      }
    }
    return Optional.empty();
  }

  private static boolean isOpen(ContractCall call, Map<String, Integer> positions) {
    Integer position = positions.get(call.function().text());
    return position != null
        && (call.arguments().isEmpty() || !isFixed(call.arguments().get(position)));
  }

  private static boolean isFixed(Constraint constraint) {
    return constraint instanceof Constraint.OneOf;
  }

  private static String warning(Rule rule, String action, String role) {
    return "%s allows %s without a fixed %s, so tokens can go to anyone. List the %ss in 'one_of'."
        .formatted(rule.path(), action, role, role);
  }
}
