package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import io.novakms.model.Wallet;

/** Reads addresses of Ethereum as people type and paste them. */
public final class TypedAddress {
  private TypedAddress() {}

  /**
   * The address that {@code text} means.
   *
   * @throws IllegalArgumentException where it is none, or a digit of it is mistyped; the message
   *     says which
   */
  public static Wallet parse(String text) {
    String meant = TypedText.unquoted(text);
    Wallet address;
    try {
      address = Wallet.parse(meant);
    } catch (IllegalArgumentException e) {
      throw new InvalidValueException("an address must be 0x and 40 hex digits");
    }
    require(!Eip55.isWrong(meant), "its checksum is wrong (EIP-55): a digit is mistyped");
    return address;
  }

  /** Returns {@code address} in the mixed case of EIP-55, as wallets show it. */
  public static String checksummed(Wallet address) {
    return "0x" + Eip55.checksummed(address.address().substring(2));
  }
}
