package io.novakms.model;

/**
 * Which image an enclave runs. Equal images have equal measurements, and nothing else has. None of
 * the registers is zero: they are in debug mode, whatever runs.
 *
 * @param pcr0 the image as a whole
 * @param pcr1 its kernel and its first file system
 * @param pcr2 the application
 */
public record Measurement(Pcr pcr0, Pcr pcr1, Pcr pcr2) {
  /** What the text of a measurement is, in words. */
  public static final String TEXT =
      "PCR 0, 1 and 2, each as 96 hex digits, one after the other or with colons between them";

  private static final int DIGITS = 2 * Pcr.BYTES;

  /** Checks that no register is zero. */
  public Measurement {
    Require.that(
        !pcr0.isZero() && !pcr1.isZero() && !pcr2.isZero(),
        "PCR 0, 1 or 2 is zero, which means an enclave in debug mode and identifies no image");
  }

  /**
   * Reads the three registers, in their order, in either case. Each may have {@code 0x} in front,
   * and colons or white space may stand between them.
   *
   * @throws IllegalArgumentException where {@code text} is anything else, or a register is zero
   */
  public static Measurement parse(String text) {
    String digits = text.strip().replaceAll("(^|[\\s:]+)(0[xX])?", "");
    Require.that(digits.length() == 3 * DIGITS, "a measurement must be " + TEXT);
    return new Measurement(
        new Pcr(digits.substring(0, DIGITS)),
        new Pcr(digits.substring(DIGITS, 2 * DIGITS)),
        new Pcr(digits.substring(2 * DIGITS)));
  }

  /** The registers in hex, with colons between them: {@link #parse} reads it. */
  @Override
  public String toString() {
    return pcr0 + ":" + pcr1 + ":" + pcr2;
  }
}
