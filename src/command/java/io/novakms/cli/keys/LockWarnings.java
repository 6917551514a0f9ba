package io.novakms.cli.keys;

import io.novakms.policy.Budget;
import io.novakms.policy.Policy;
import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the ways in which a policy can lock funds at its address forever. */
final class LockWarnings {
  /** The cheapest transaction, 21,000 gas, at 0.01 gwei. A smaller amount of wei is dust. */
  private static final BigInteger LOWEST_FEE = BigInteger.valueOf(21_000 * 10_000_000L);

  private final Policy policy;
  private final List<String> warnings = new ArrayList<>();

  /** The rules that can sign something useful. */
  private final List<Rule> usable = new ArrayList<>();

  private LockWarnings(Policy policy) {
    this.policy = policy;
  }

  static List<String> of(Policy policy) {
    LockWarnings found = new LockWarnings(policy);
    for (Rule rule : policy.rules()) {
      Optional<String> defect = found.defect(rule);
      defect.ifPresentOrElse(
          why -> found.warnings.add(rule.path() + " " + why), () -> found.usable.add(rule));
    }
    found.usable.stream()
        .flatMap(rule -> ForkEffects.warning(policy, rule).stream())
        .distinct()
        .forEach(found.warnings::add);
    if (!policy.rules().isEmpty()) {
      found.checkExits();
    }
    return found.warnings;
  }

  /** Returns why {@code rule} can never do its job. */
  private Optional<String> defect(Rule rule) {
    if (rule instanceof TransactionRule transaction) {
      BigInteger price = GasNeeds.lowestPrice(transaction.chainId());
      BigInteger gas = GasNeeds.of(transaction).beforeFork();
      BigInteger lowest = gas.multiply(price);
      if (transaction.maxFee().compareTo(lowest) < 0) {
        return Optional.of(
            ("has a 'max_fee' that is too small for any transaction at %s per gas. It is the gas"
                    + " limit, here about %s, or %s after the Glamsterdam fork, times the"
                    + " price per gas, in wei.")
                .formatted(GasNeeds.gwei(price), gas, GasNeeds.of(transaction).afterFork()));
      }
      if (exceedsBudget(lowest, transaction.charge())) {
        return Optional.of("charges its fee, in wei, to a budget that is too small for any fee.");
      }
      if (transaction.call().isEmpty() && transaction.maxValue().signum() == 0) {
        return Optional.of("has a 'max_value' of 0 and no 'function', so it can move nothing.");
      }
    }
    return Action.allOf(rule).stream().flatMap(this::defects).findFirst();
  }

  private Stream<String> defects(Action action) {
    Stream<String> zero =
        action.named(KnownContracts.AMOUNTS).stream()
            .filter(Slot::isZero)
            .filter(any -> KnownContracts.movesTokens(action) || KnownContracts.isSwap(action))
            .filter(slot -> !KnownContracts.isApproval(action) && !slot.name().equals("feeAmount"))
            .map(slot -> "has a maximum of 0 in " + slot.subject() + ", so it can move nothing.");
    Stream<String> overBudget =
        action
            .all()
            .filter(slot -> exceedsBudget(slot.lowest(), slot.charges()))
            .map(slot -> "has a 'min' in " + slot.subject() + " that never fits its budget.");
    return Stream.concat(zero, overBudget);
  }

  private boolean exceedsBudget(BigInteger amount, List<String> charged) {
    return policy.budgets().stream()
        .filter(budget -> charged.contains(budget.name()))
        .map(Budget::max)
        .anyMatch(max -> amount.compareTo(max) > 0);
  }

  private void checkExits() {
    List<Rule> exits = usable.stream().filter(LockWarnings::isExit).toList();
    if (exits.isEmpty()) {
      boolean handsOver =
          usable.stream()
              .flatMap(rule -> Action.allOf(rule).stream())
              .anyMatch(action -> action.name().equals("transferOwnership"));
      warnings.add(
          "There is no evident way to move funds out: "
              + (handsOver
                  ? "transferOwnership hands over a contract, but not this address's own funds."
                  : "no rule both pays for gas and sends ether or tokens.")
              + " Funds at this address may be locked forever.");
      return;
    }
    List<Rule> lasting = exits.stream().filter(rule -> !hasFixedNonceLimit(rule)).toList();
    if (lasting.isEmpty()) {
      warnings.add(
          "Every way to move funds out has a nonce limit that never rises. Funds that are left when"
              + " it is reached are locked forever.");
    }
    checkGasMoney();
    List<Rule> best = lasting.isEmpty() ? exits : lasting;
    checkTokens(best);
    warnings.addAll(StrayFunds.warnings(best));
  }

  /** A key that sends transactions holds the chain's currency for gas. */
  private void checkGasMoney() {
    if (transactions(usable).anyMatch(rule -> rule.isAnyChain() && sendsValue(rule))) {
      return;
    }
    Set<BigInteger> chains = new TreeSet<>();
    transactions(policy.rules())
        .filter(rule -> !rule.isAnyChain())
        .forEach(rule -> chains.add(rule.chainId()));
    transactions(usable).filter(LockWarnings::sendsValue).forEach(r -> chains.remove(r.chainId()));
    for (BigInteger chain : chains) {
      warnings.add(
          ("On chain %s, there is no way out for %s, which the key needs for gas. Add a rule that"
                  + " sends it to a recovery address.")
              .formatted(chain, Currency.name(chain)));
    }
  }

  private void checkTokens(List<Rule> exits) {
    if (transactions(exits).anyMatch(StrayFunds::sendsEveryToken)) {
      return;
    }
    Set<String> locked = HeldTokens.of(usable);
    exits.forEach(rule -> HeldTokens.transferredBy(rule).forEach(locked::remove));
    for (String token : locked) {
      warnings.add(
          ("There is no way out for the token %s, which the key holds. Add a rule without"
                  + " a nonce limit that transfers it to a recovery address.")
              .formatted(token));
    }
  }

  private static Stream<TransactionRule> transactions(List<Rule> rules) {
    return HeldTokens.transactions(rules).stream();
  }

  private static boolean isExit(Rule rule) {
    return rule instanceof TransactionRule transaction && sendsValue(transaction)
        || Action.allOf(rule).stream().anyMatch(LockWarnings::movesFunds);
  }

  private static boolean movesFunds(Action action) {
    List<Slot> amounts = action.named(KnownContracts.AMOUNTS);
    boolean hasAmount = amounts.stream().anyMatch(amount -> !amount.isZero());
    return KnownContracts.movesTokens(action)
        ? amounts.isEmpty() || hasAmount
        // The transaction of a smart account.
        : action.has("data", data -> hasAmount || data.isFree());
  }

  static boolean sendsValue(TransactionRule rule) {
    // A contract that is called with ether may keep it.
    return rule.call().isEmpty() && rule.maxValue().compareTo(LOWEST_FEE) >= 0;
  }

  private static boolean hasFixedNonceLimit(Rule rule) {
    return rule instanceof TransactionRule transaction
        && transaction.nonceLimit().filter(limit -> limit.growth().isEmpty()).isPresent();
  }
}
