package io.novakms.cli.keys;

import static io.novakms.tool.Checks.require;

import io.novakms.model.Wallet;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Writes amounts of tokens as people do, if their decimals are known. Immutable. */
record TokenUnits(Map<String, TokenUnits.Token> declared) {
  /** Knows only USDC and WETH on Ethereum and Base. */
  static final TokenUnits WELL_KNOWN = new TokenUnits(Map.of());

  private static final int MAX_DECIMALS = 36;
  private static final MathContext SHOWN = new MathContext(6);
  private static final Token USDC = new Token("USDC", 6);
  private static final Token WETH = new Token("WETH", 18);
  private static final Map<String, Token> BY_CHAIN =
      Map.of(
          "1 " + WellKnownAddresses.USDC_ON_ETHEREUM, USDC,
          "1 " + WellKnownAddresses.WETH_ON_ETHEREUM, WETH,
          "8453 " + WellKnownAddresses.USDC_ON_BASE, USDC,
          "8453 " + WellKnownAddresses.WETH_ON_BASE, WETH);

  private record Token(String name, int decimals) {}

  static void requireDecimals(int decimals) {
    require(
        decimals >= 0 && decimals <= MAX_DECIMALS,
        "a token's decimals must be from 0 to " + MAX_DECIMALS);
  }

  /** Returns a copy that also knows {@code token}, on every chain. */
  TokenUnits with(Wallet token, int decimals) {
    requireDecimals(decimals);
    Map<String, Token> all = new HashMap<>(declared);
    all.put(token.address(), new Token("of " + token.address(), decimals));
    return new TokenUnits(Map.copyOf(all));
  }

  Optional<Integer> decimals(BigInteger chain, String token) {
    return find(chain, token).map(Token::decimals);
  }

  /** Returns "USDC" or "WETH"; empty for every other token. */
  Optional<String> symbol(BigInteger chain, String token) {
    return Optional.ofNullable(BY_CHAIN.get(chain + " " + token)).map(Token::name);
  }

  /** Returns the number of smallest units in a whole token; 1 if that is unknown. */
  BigDecimal whole(BigInteger chain, String token) {
    return BigDecimal.ONE.movePointRight(decimals(chain, token).orElse(0));
  }

  /** Returns text such as "0.5 WETH", rounded to six digits. */
  String amount(BigInteger chain, String token, BigDecimal units) {
    Token known = find(chain, token).orElse(new Token("smallest units of " + token, 0));
    BigDecimal number = units.movePointLeft(known.decimals()).round(SHOWN).stripTrailingZeros();
    return number.toPlainString() + " " + known.name();
  }

  private Optional<Token> find(BigInteger chain, String token) {
    return Optional.ofNullable(BY_CHAIN.getOrDefault(chain + " " + token, declared.get(token)));
  }
}
