package io.novakms.registrar;

import io.novakms.tool.ToolException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Amounts as people write them. */
public final class Ether {
  private static final int DECIMALS = 18;
  private static final Pattern AMOUNT =
      Pattern.compile("([0-9]{1,12}(?:\\.[0-9]{1,18})?) ?(ether|eth|gwei|wei)?");
  private static final Map<String, Integer> UNITS =
      Map.of("ether", DECIMALS, "eth", DECIMALS, "gwei", 9, "wei", 0);

  private Ether() {}

  /**
   * The wei that {@code text} is: {@code 0.05}, {@code 0.05 ether}, {@code 20gwei}.
   *
   * @throws ToolException where it is none, or zero
   */
  public static BigInteger parse(String text) {
    Matcher parts = AMOUNT.matcher(text.strip().toLowerCase(Locale.ROOT));
    if (parts.matches()) {
      String unit = parts.group(2) == null ? "ether" : parts.group(2);
      BigDecimal wei = new BigDecimal(parts.group(1)).scaleByPowerOfTen(UNITS.get(unit));
      if (wei.signum() > 0 && wei.stripTrailingZeros().scale() <= 0) {
        return wei.toBigIntegerExact();
      }
    }
    throw new ToolException("AMOUNT must be a positive amount of ether, such as 0.05, not " + text);
  }

  /** {@code wei} in ether, exactly. */
  static String of(BigInteger wei) {
    return new BigDecimal(wei, DECIMALS).stripTrailingZeros().toPlainString() + " ether";
  }
}
