package io.novakms.cli.keys;

import static io.novakms.cli.keys.PolicyDraft.TRANSFER;
import static io.novakms.cli.keys.PolicyDraft.any;
import static io.novakms.cli.keys.PolicyDraft.atMost;
import static io.novakms.cli.keys.PolicyDraft.calling;
import static io.novakms.cli.keys.PolicyDraft.charged;
import static io.novakms.cli.keys.PolicyDraft.listOf;
import static io.novakms.cli.keys.PolicyDraft.nested;
import static io.novakms.cli.keys.PolicyDraft.oneOf;
import static io.novakms.cli.keys.PolicyDraft.transferTo;
import static io.novakms.cli.keys.PolicyDraft.zero;
import static io.novakms.tool.Checks.require;

import io.novakms.cli.Output;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/**
 * The policy of an agent that owns an ERC-4337 SimpleAccount. It lists neither {@code sender} nor
 * {@code initCode}, which depend on the key's address and therefore on the policy.
 */
@Command(
    name = "smart-account",
    description = "Pay in one token from a SimpleAccount (ERC-4337, EntryPoint 0.8), as its owner.",
    footer = {
      "  nova-kms policy new smart-account --chain 8453 --token $USDC --decimals 6 \\",
      "    --per-payment 1 --per-day 20 --gas-per-day 0.005 --gas-headroom \\",
      "    --recovery $MULTISIG > account.json"
    })
final class SmartAccountRecipe extends PaymentRecipe {
  private static final String OPERATION =
      "PackedUserOperation(address sender,uint256 nonce,bytes initCode,bytes callData,"
          + "bytes32 accountGasLimits,uint256 preVerificationGas,bytes32 gasFees,"
          + "bytes paymasterAndData)";
  private static final String EXECUTE = "execute(address,uint256,bytes)";
  private static final String GAS_PRICES = "gas_prices";
  private static final String OPERATIONS = "operations";

  /**
   * A policy can charge only values of a request, so operations are counted by their {@code
   * preVerificationGas}. Bundlers ask for more than this, to cover a transaction's basic cost.
   */
  private static final BigInteger MIN_OVERHEAD = BigInteger.valueOf(21_000);

  /** The ratio of the default limits' sums, which keeps the highest gas price the same. */
  private static final int HEADROOM_FEE_FACTOR = 5;

  @Option(
      names = "--gas-headroom",
      description =
          "Use default gas limits that are several times the need after Ethereum's Glamsterdam"
              + " fork, and five times the default --max-fee. A new key needs it.")
  private boolean hasHeadroom;

  @Option(
      names = "--gas-per-day",
      required = true,
      paramLabel = "ETHER",
      description =
          "The most that the account pays for gas within 24 hours, counted as if every operation used all three gas limits.")
  private String gasPerDay;

  @Option(
      names = "--operations-per-day",
      paramLabel = "N",
      description =
          "The most operations within 24 hours. Each counts once for every 21,000 of its preVerificationGas. Default: 1000.")
  private int operationsPerDay = 1000;

  @Option(
      names = "--max-verification-gas",
      paramLabel = "GAS",
      description =
          "The highest verificationGasLimit, which also deploys the account. Default: 3000000"
              + " with --gas-headroom, otherwise 500000.")
  private BigInteger maxVerificationGas;

  @Option(
      names = "--max-call-gas",
      paramLabel = "GAS",
      description =
          "The highest callGasLimit. Default: 1500000 with --gas-headroom, otherwise 200000.")
  private BigInteger maxCallGas;

  @Option(
      names = "--max-pre-verification-gas",
      paramLabel = "GAS",
      description =
          "The highest preVerificationGas, which includes a rollup's L1 fee. Default: 500000"
              + " with --gas-headroom, otherwise 300000.")
  private BigInteger maxOverhead;

  @Option(
      names = "--paymaster",
      description =
          "Allow any paymaster. One that the account has approved can take its tokens, so this needs --accept-warnings.")
  private boolean allowsPaymaster;

  @Option(
      names = "--entry-point",
      paramLabel = "ADDRESS",
      description =
          "The EntryPoint, of version 0.8 or newer. Default: the usual address of version 0.8.")
  private Wallet entryPoint = Wallet.parse("0x4337084D9E255Ff0702461CF8895CE9E3b5Ff108");

  @Override
  void addRules(PolicyDraft draft) {
    require(
        !recovery.equals(entryPoint),
        "--recovery must be an address that you control, not the EntryPoint");
    use("--entry-point", entryPoint);
    ObjectNode gas = limitGas(draft);
    ObjectNode pay = nested("call", calling(TRANSFER, payee(), payment()));
    ObjectNode batch = nested("each", listOf("items", oneOf(token), zero(), pay));
    ObjectNode tokenExit = calling(EXECUTE, any(), zero(), nested("call", transferTo(recovery)));
    ObjectNode etherExit = calling(EXECUTE, oneOf(recovery), any(), oneOf("0x"));
    for (ObjectNode call :
        List.of(
            calling(EXECUTE, oneOf(token), zero(), pay),
            calling("executeBatch((address,uint256,bytes)[])", batch),
            tokenExit,
            etherExit)) {
      draft.typedData(entryPoint, OPERATION).set("callData", nested("call", call)).setAll(gas);
    }
    // The owner can also call the account itself, which needs neither a bundler nor a budget.
    draft.exitCall(tokenExit);
    draft.exitCall(etherExit);
    draft.exitCall(calling("withdrawDepositTo(address,uint256)", oneOf(recovery), any()));
  }

  @Override
  int defaultFeeFactor() {
    return hasHeadroom ? HEADROOM_FEE_FACTOR : 1;
  }

  private static BigInteger orDefault(BigInteger given, long otherwise) {
    return given == null ? BigInteger.valueOf(otherwise) : given;
  }

  /**
   * Adds the budgets for gas, and returns the constraints that charge them. An operation costs at
   * most its three gas limits times its price, so a budget of prices limits the total.
   */
  private ObjectNode limitGas(PolicyDraft draft) {
    // Both sets of defaults determine funded addresses, and must never change.
    BigInteger verificationGas = orDefault(maxVerificationGas, hasHeadroom ? 3_000_000 : 500_000);
    BigInteger callGas = orDefault(maxCallGas, hasHeadroom ? 1_500_000 : 200_000);
    BigInteger overhead = orDefault(maxOverhead, hasHeadroom ? 500_000 : 300_000);
    require(
        Stream.of(verificationGas, callGas, overhead)
            .allMatch(gas -> gas.compareTo(MIN_OVERHEAD) >= 0),
        "every gas limit must be at least " + MIN_OVERHEAD);
    BigInteger operations = MIN_OVERHEAD.multiply(BigInteger.valueOf(operationsPerDay));
    require(
        operations.compareTo(overhead) >= 0,
        "--operations-per-day times "
            + MIN_OVERHEAD
            + " must be at least --max-pre-verification-gas");
    BigInteger totalGas = verificationGas.add(callGas).add(overhead);
    BigInteger prices = units("--gas-per-day", gasPerDay, Currency.DECIMALS).divide(totalGas);
    BigInteger price = prices.min(fee().divide(totalGas));
    require(price.signum() > 0, "--gas-per-day and --max-fee must be enough for one operation");
    draft.budget(GAS_PRICES, prices, Duration.ofDays(1));
    draft.budget(OPERATIONS, operations, Duration.ofDays(1));

    ObjectNode fields = Output.object();
    fields.set("accountGasLimits", listOf("halves", atMost(verificationGas), atMost(callGas)));
    fields.set("preVerificationGas", charged(overhead, OPERATIONS).put("min", MIN_OVERHEAD));
    fields.set("gasFees", listOf("halves", any(), charged(price, GAS_PRICES)));
    return allowsPaymaster ? fields : fields.set("paymasterAndData", oneOf("0x"));
  }
}
