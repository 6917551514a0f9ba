package io.novakms.cli.keys;

import static io.novakms.tool.Checks.require;

import io.novakms.cli.Output;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** The policy of an agent that trades one pair of tokens within a range of prices. */
@Command(
    name = "trader",
    description = {
      "Trade a pair of tokens through Uniswap's SwapRouter02, and keep the output.",
      "Both prices are amounts of --token for one whole --buy token."
    },
    footer = {
      "  nova-kms policy new trader --chain 8453 --router $ROUTER --pool-fee 500 \\",
      "    --token $USDC --decimals 6 --buy $WETH --buy-decimals 18 \\",
      "    --max-price 3300 --per-day 500 --min-price 2700 --sell-per-day 0.15 \\",
      "    --require-deadline --recovery $MULTISIG > trader.json"
    })
final class TraderRecipe extends RouterRecipe {
  private static final String SELLING = "daily_sales";
  private static final int AMOUNT_IN = 4;

  /** Fees are in millionths. */
  private static final int WHOLE_FEE = 1_000_000;

  @Option(
      names = "--pool-fee",
      required = true,
      paramLabel = "FEE",
      description = "The fee of an allowed pool, such as 500 for 0.05%%. Repeat it for several.")
  private List<Integer> poolFees;

  @Option(
      names = "--max-price",
      required = true,
      paramLabel = "PRICE",
      description = "The highest price at which it buys, including the pool's fee.")
  private String maxPrice;

  @Option(
      names = "--per-swap",
      paramLabel = "TOKENS",
      description = "The most that one purchase spends. Default: the whole budget.")
  private String perSwap;

  @ArgGroup(exclusive = false)
  private Selling selling;

  @Mixin private final ValidityOption validity = new ValidityOption();

  @Option(
      names = "--require-deadline",
      description =
          "Allow swaps only in a multicall with a deadline. Without this, a plain swap never"
              + " expires, whatever --valid-for says. A new key needs it.")
  private boolean requiresDeadline;

  /** The options that allow the opposite direction. */
  private static final class Selling {
    @Option(
        names = "--min-price",
        required = true,
        paramLabel = "PRICE",
        description = "Also sell the bought token, for at least this price.")
    private String minPrice;

    @Option(
        names = "--sell-per-day",
        required = true,
        paramLabel = "TOKENS",
        description = "The most of the bought token that it sells within 24 hours.")
    private String perDay;
  }

  /** A price as whole numbers: {@code paid} units of the token for {@code bought} of the other. */
  private record Price(BigInteger paid, BigInteger bought) {}

  @Override
  void addRules(PolicyDraft draft) {
    checkAddresses();
    declare("--buy-decimals", buy, buyDecimals);
    require(
        poolFees.stream().allMatch(fee -> fee > 0 && fee < WHOLE_FEE),
        "--pool-fee must be in millionths, such as 500 for 0.05% or 3000 for 0.3%");
    ObjectNode fees = PolicyDraft.oneOf(poolFees.toArray());
    Price highest = price("--max-price", maxPrice);
    ObjectNode spent = positive(chargedAmount("--per-swap", perSwap));
    ObjectNode bought = output(highest.bought(), highest.paid());
    ObjectNode deadline = validity.deadline();
    addSwap(draft, new Order(token, buy, fees, spent, bought), deadline, !requiresDeadline);
    if (selling != null) {
      Price lowest = price("--min-price", selling.minPrice);
      BigInteger perDay = units("--sell-per-day", selling.perDay, buyDecimals);
      draft.budget(SELLING, perDay, Duration.ofDays(1));
      ObjectNode sold = positive(PolicyDraft.charged(perDay, SELLING));
      ObjectNode proceeds = output(lowest.paid(), lowest.bought());
      addSwap(draft, new Order(buy, token, fees, sold, proceeds), deadline, !requiresDeadline);
    }
  }

  private Price price(String option, String text) {
    BigDecimal paid = fractionalUnits(option, text, decimals);
    int places = Math.max(0, paid.scale());
    return new Price(
        paid.movePointRight(places).toBigIntegerExact(), BigInteger.TEN.pow(buyDecimals + places));
  }

  /** The router reads an input of 0 as its own whole balance, for which any output would do. */
  private static ObjectNode positive(ObjectNode input) {
    return input.put("min", 1);
  }

  private static ObjectNode output(BigInteger times, BigInteger per) {
    ObjectNode ratio = Output.object().put("of", AMOUNT_IN).put("times", times.toString());
    return PolicyDraft.nested("min_ratio", ratio.put("per", per.toString()));
  }
}
