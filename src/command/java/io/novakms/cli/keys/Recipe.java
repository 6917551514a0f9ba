package io.novakms.cli.keys;

import static io.novakms.tool.Checks.require;

import io.novakms.cli.ExitCode;
import io.novakms.cli.Subcommand;
import io.novakms.config.TypedText;
import io.novakms.model.Wallet;
import io.novakms.policy.Policy;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The options and the output that all recipes of {@code policy new} share. */
abstract class Recipe extends Subcommand {
  private static final int RESERVED_ADDRESS_BITS = 16;
  private static final int MAX_AMOUNT_BITS = 256;

  /** The successors of the first recipes, whose way out has only one token and chain. */
  private static final Map<String, String> SUCCESSORS =
      Map.of("pay", "payer", "swap", "trader", "safe", "safe-owner");

  @Option(names = "--chain", required = true, paramLabel = "ID", description = "The chain's id.")
  private BigInteger chain;

  @Option(
      names = "--token",
      required = true,
      paramLabel = "ADDRESS",
      description = "The ERC-20 token that the key spends.")
  Wallet token;

  @Option(
      names = "--decimals",
      required = true,
      paramLabel = "N",
      description = "The token's decimals(), such as 6 for USDC on Base.")
  int decimals;

  @Mixin private final BudgetOptions budgets = new BudgetOptions();

  @Option(
      names = "--recovery",
      required = true,
      paramLabel = "ADDRESS",
      description =
          "The address to which it can send funds outside the budget, such as your multisig.")
  Wallet recovery;

  @Option(
      names = "--max-fee",
      paramLabel = "ETHER",
      description =
          "The most that one transaction or user operation of the job pays for gas. Default: 0.02"
              + " on Ethereum, and 0.001 on other chains that use ether. It does not protect the"
              + " key's own ether, which any number of transactions can burn, and the way out may"
              + " pay 1 ether.")
  private String maxFee;

  @Option(
      names = "--accept-warnings",
      description =
          "Print a policy that fails 'policy check --strict', such as that of a funded key. It does"
              + " not change the policy.")
  private boolean acceptsWarnings;

  private TokenUnits tokens = TokenUnits.WELL_KNOWN;

  /** The options that name each address, of those that must differ. */
  private final Map<Wallet, Set<String>> uses = new LinkedHashMap<>();

  /** Adds the rules of the recipe. The way out of the key's own address is added afterwards. */
  abstract void addRules(PolicyDraft draft);

  @Override
  protected final ExitCode run() {
    require(chain.signum() > 0, "--chain must be at least 1, such as 8453 for Base");
    require(
        !recovery.equals(Wallet.NOBODY) && !recovery.equals(token),
        "--recovery must be an address that you control, not the token or the zero address");
    PolicyDraft draft = new PolicyDraft(chain, fee());
    budgets.addTo(draft, decimals);
    use("--token", token);
    addRules(draft);
    if (SUCCESSORS.containsKey(spec().name())) {
      draft.tokenExit(token, recovery);
      draft.etherExit(recovery);
    } else {
      require(
          new BigInteger(1, recovery.bytes()).bitLength() > RESERVED_ADDRESS_BITS,
          "--recovery must be an address that you control, not a precompile or a burn address");
      declare("--decimals", token, decimals);
      draft.wayOut(recovery);
    }

    ObjectNode json = draft.json();
    Policy policy = Policy.parse(json);
    List<String> warnings = warnings(policy);
    require(acceptsWarnings || warnings.isEmpty(), refusal(warnings));

    output().result(json, () -> output().verbatim(draft.text()));
    new WorstCases(policy, tokens).sentences().forEach(this::progress);
    warnings.forEach(warning -> progress("Warning: " + warning));
    return ExitCode.OK;
  }

  private List<String> warnings(Policy policy) {
    List<String> warnings = new ArrayList<>(PolicyWarnings.of(policy));
    for (Set<String> options : uses.values()) {
      if (options.size() > 1) {
        warnings.add(
            String.join(" and ", options) + " name the same address, so the key can't do its job.");
      }
    }
    String outdated =
        "This recipe is only for existing keys. For a new key, use 'nova-kms policy new %s'.";
    Optional.ofNullable(SUCCESSORS.get(spec().name()))
        .map(outdated::formatted)
        .ifPresent(warnings::add);
    return warnings;
  }

  private static String refusal(List<String> warnings) {
    return "No policy was printed, because it has these risks:\n- "
        + String.join("\n- ", warnings)
        + "\nFor a new key, correct the options. To reproduce the policy of a funded key, add only"
        + " --accept-warnings, because any other change gives another address";
  }

  /** Records a token's decimals, and rejects a value that is known to be wrong. */
  final void declare(String option, Wallet address, int given) {
    int known = tokens.decimals(chain, address.address()).orElse(given);
    require(known == given, option + " must be " + known + " for this token");
    tokens = tokens.with(address, given);
  }

  /**
   * Records an address that no other option should name. A clash is a warning and not an error,
   * because the policy of a funded key must stay reproducible.
   */
  final void use(String option, Wallet address) {
    uses.computeIfAbsent(address, unused -> new LinkedHashSet<>()).add(option);
  }

  /** Returns the constraint on the amount of one request, which {@code option} limits. */
  final ObjectNode chargedAmount(String option, String tokens) {
    return budgets.charged(option, tokens, decimals);
  }

  /** Converts a number as people write it, such as 0.5, into the token's smallest unit. */
  static BigDecimal fractionalUnits(String option, String text, int decimals) {
    TokenUnits.requireDecimals(decimals);
    String number = TypedText.unquoted(text);
    require(
        number.matches("[0-9]{1,78}(\\.[0-9]{1,78})?|\\.[0-9]{1,78}"),
        option + " must be a number such as 20 or 0.5, without a unit, a comma or an exponent");
    BigDecimal units = new BigDecimal(number).movePointRight(decimals).stripTrailingZeros();
    require(units.signum() > 0, option + " must be more than 0");
    return units;
  }

  /** As {@link #fractionalUnits}, for an amount, which must be a whole number of units. */
  static BigInteger units(String option, String text, int decimals) {
    BigDecimal units = fractionalUnits(option, text, decimals);
    require(units.scale() <= 0, option + " must have at most " + decimals + " decimal places");
    require(units.toBigInteger().bitLength() <= MAX_AMOUNT_BITS, option + " is too large");
    return units.toBigInteger();
  }

  /** Returns the number by which the default of {@code --max-fee} is multiplied. */
  int defaultFeeFactor() {
    return 1;
  }

  /** Returns the most that one transaction pays for gas, in wei. */
  final BigInteger fee() {
    require(
        maxFee != null || Currency.isEther(chain),
        "chain "
            + chain
            + " is not known to pay gas in ether. Pass --max-fee in its native currency, with room"
            + " for higher gas prices");
    BigDecimal usual = new BigDecimal(chain.equals(BigInteger.ONE) ? "0.02" : "0.001");
    String scaled = usual.multiply(BigDecimal.valueOf(defaultFeeFactor())).toPlainString();
    return units("--max-fee", maxFee == null ? scaled : maxFee, Currency.DECIMALS);
  }
}
