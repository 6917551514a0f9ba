package io.novakms.cli.keys;

import io.novakms.model.ChainIds;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Addresses that people copy into the wrong place, from their makers' lists of deployments. */
final class WellKnownAddresses {
  static final String USDC_ON_ETHEREUM = "0xa0b86991c6218b36c1d19d4a2e9eb0ce3606eb48";
  static final String WETH_ON_ETHEREUM = "0xc02aaa39b223fe8d0a0e5c4f27ead9083c756cc2";
  static final String USDC_ON_BASE = "0x833589fcd6edb6e08f4c7c32d4f71b54bda02913";
  static final String WETH_ON_BASE = "0x4200000000000000000000000000000000000006";

  private static final String ETHEREUM = "1";
  private static final String BASE = "8453";

  /** What a policy uses an address as. */
  enum Role {
    TOKEN,
    ROUTER,
    ENTRY_POINT,
    SAFE,
    RECIPIENT,
    /** A contract that fits none of the other roles. */
    NONE
  }

  /**
   * A well-known address.
   *
   * @param chains accepts the decimal id of each chain on which the contract may be at the address
   */
  record Entry(String address, String name, Role role, Predicate<String> chains) {
    /** Returns whether the address can have the role on the chain. Chain 0 is any chain. */
    boolean fits(Role wanted, BigInteger chain) {
      // A local chain may be a fork of any other.
      boolean isAnyChain = chain.signum() == 0 || ChainIds.isDevelopment(chain);
      return role == wanted && (isAnyChain || chains.test(chain.toString()));
    }
  }

  private static final List<Entry> ENTRIES =
      List.of(
          new Entry(USDC_ON_ETHEREUM, "USDC on Ethereum", Role.TOKEN, ETHEREUM::equals),
          new Entry(WETH_ON_ETHEREUM, "WETH on Ethereum", Role.TOKEN, ETHEREUM::equals),
          new Entry(USDC_ON_BASE, "USDC on Base", Role.TOKEN, BASE::equals),
          new Entry(WETH_ON_BASE, "WETH on OP Stack chains", Role.TOKEN, not(ETHEREUM)),
          new Entry(
              "0x68b3465833fb72a70ecdf485e0e4c7bd8665fc45",
              "SwapRouter02 on Ethereum",
              Role.ROUTER,
              not(BASE)),
          new Entry(
              "0x2626664c2603336e57b271c5c0b26f421741e481",
              "SwapRouter02 on Base",
              Role.ROUTER,
              BASE::equals),
          new Entry(
              "0x4337084d9e255ff0702461cf8895ce9e3b5ff108",
              "EntryPoint 0.8",
              Role.ENTRY_POINT,
              any -> true),
          other("0x0000000071727de22e5e9d8baf0edac6f37da032", "EntryPoint 0.7"),
          other("0x5ff137d4b0fdcd49dca30c7cf57e578a026d2789", "EntryPoint 0.6"),
          other("0xe592427a0aece92de3edee1f18e0157c05861564", "Uniswap's first SwapRouter"),
          other("0x7a250d5630b4cf539739df2c5dacb4c659f2488d", "Uniswap's V2 router"),
          other("0x4752ba5dbc23f44d87826276bf6fd6b1c372ad24", "Uniswap's V2 router"),
          other("0x3fc91a3afd70395cd496c647d5a6cc9d4b2b7fad", "Uniswap's Universal Router"),
          other("0x66a9893cc07d91d95644aedd05d03f95e1dba8af", "Uniswap's Universal Router"),
          other("0x6ff5693b99212da76ad316178a184ab56d299b43", "Uniswap's Universal Router"),
          other("0x000000000022d473030f116ddee9f6b43ac78ba3", "Permit2"),
          other("0x" + "e".repeat(40), "a placeholder for the native currency"),
          other("0x" + "0".repeat(40), "the zero address"));

  private WellKnownAddresses() {}

  /** Looks up an address in lower case. */
  static Optional<Entry> find(String address) {
    return ENTRIES.stream().filter(entry -> entry.address().equals(address)).findFirst();
  }

  private static Predicate<String> not(String chain) {
    return id -> !id.equals(chain);
  }

  private static Entry other(String address, String name) {
    return new Entry(address, name, Role.NONE, any -> true);
  }
}
