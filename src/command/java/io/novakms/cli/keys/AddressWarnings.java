package io.novakms.cli.keys;

import io.novakms.cli.keys.WellKnownAddresses.Role;
import io.novakms.policy.Rule;
import io.novakms.policy.TransactionRule;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Finds placeholders, and well-known addresses that can't do what a rule expects of them. */
final class AddressWarnings {
  /**
   * Addresses for which nobody has a key: a short pattern that repeats, the range of precompiles
   * and 0x…dEaD, and those that start with 0xdEaD and zeros. The clients' sweep has the same rule.
   */
  private static final Pattern PLACEHOLDER =
      Pattern.compile("0x((.{1,10})\\2+|0{36}.*|dead0{16}.*)");

  private final BigInteger chain;
  private final List<String> warnings = new ArrayList<>();

  private AddressWarnings(BigInteger chain) {
    this.chain = chain;
  }

  /** Returns sentences that name no rule, because several rules usually share an address. */
  static List<String> of(Rule rule) {
    AddressWarnings found = new AddressWarnings(rule.chainId());
    Action.of(rule).ifPresent(action -> found.visit(action, HeldTokens.contracts(rule)));
    if (rule instanceof TransactionRule transaction && transaction.call().isEmpty()) {
      found.checkPlaceholders(HeldTokens.contracts(rule));
    }
    return found.warnings;
  }

  private void visit(Action action, List<String> contracts) {
    check(action.listed("token", "tokenIn", "tokenOut"), Role.TOKEN);
    List<String> to = action.listed("to");
    if (KnownContracts.transfersTokens(action) && !action.has("token")) {
      check(contracts, Role.TOKEN);
      check(to, Role.RECIPIENT);
      checkPlaceholders(to);
    } else if (action.has("tokenIn") && !action.has("deadline")) {
      check(contracts, Role.ROUTER);
    } else if (action.name().equals(UserOperations.TYPE)) {
      check(contracts, Role.ENTRY_POINT);
    } else if (action.name().equals("SafeTx")) {
      check(contracts, Role.SAFE);
      checkPlaceholders(contracts);
    }
    action.nested().forEach(nested -> visit(nested, action.nestedTargets(contracts)));
  }

  private void checkPlaceholders(List<String> addresses) {
    for (String address : addresses) {
      if (PLACEHOLDER.matcher(address).matches()) {
        warnings.add(
            address
                + " is a placeholder or a burn address, so funds that go there are lost. Use an"
                + " address that somebody controls.");
      }
    }
  }

  private void check(List<String> addresses, Role role) {
    addresses.stream()
        .flatMap(address -> WellKnownAddresses.find(address).stream())
        .filter(known -> !known.fits(role, chain))
        .map(known -> known.address() + " is " + known.name() + ", but the policy uses it as ")
        .forEach(start -> warnings.add(start + useAndRemedy(role)));
  }

  private String useAndRemedy(Role role) {
    String where = chain.signum() == 0 ? "" : " on chain " + chain;
    return switch (role) {
      case TOKEN -> "an ERC-20 token" + where + ". Use the token's address on that chain.";
      case ROUTER -> "SwapRouter02" + where + ", so no swap can succeed. Use that chain's router.";
      case ENTRY_POINT ->
          "an EntryPoint of version 0.8 or newer. The account can never be deployed or used, and"
              + " funds that reach it are locked forever.";
      case SAFE -> "a Safe, so its signatures are useless. Use your Safe's address.";
      case RECIPIENT, NONE ->
          "a recipient. Funds that go there are refused or lost. Use an address that somebody"
              + " controls.";
    };
  }
}
