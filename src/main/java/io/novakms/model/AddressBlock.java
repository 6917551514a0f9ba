package io.novakms.model;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/**
 * A block of IP addresses in CIDR notation (RFC 4632, RFC 4291 section 2.3), or a single address as
 * a block of one. No name is ever looked up.
 *
 * @param network the first address; every bit beyond the prefix is zero
 * @param prefix how many leading bits the addresses share: 0 to 32 for IPv4, 0 to 128 for IPv6
 */
public record AddressBlock(InetAddress network, int prefix) {
  // The JDK also accepts brackets and a zone.
  private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");
  private static final Pattern PREFIX = Pattern.compile("0|[1-9][0-9]{0,2}");
  private static final int LONGEST_LITERAL = 45;

  /** Checks the prefix, and that no bit beyond it is set. */
  public AddressBlock {
    Require.that(
        prefix >= 0 && prefix <= bits(network),
        "the prefix length must be from 0 to 32 for IPv4, or to 128 for IPv6");
    Require.that(
        masked(network, prefix).equals(network),
        "the address of a block must not have bits beyond its prefix: 10.0.0.0/8, not 10.0.0.1/8");
  }

  /** The block of {@code prefix} bits that {@code address} lies in. */
  public static AddressBlock around(InetAddress address, int prefix) {
    int length = Math.min(prefix, bits(address));
    return new AddressBlock(masked(address, length), length);
  }

  /**
   * Reads {@code 10.0.0.0/8}, {@code fd00::/8}, or an address alone.
   *
   * @throws IllegalArgumentException where it is neither
   */
  public static AddressBlock parse(String text) {
    int slash = text.indexOf('/');
    if (slash < 0) {
      InetAddress address = parseAddress(text);
      return new AddressBlock(address, bits(address));
    }
    InetAddress address = parseAddress(text.substring(0, slash));
    String length = text.substring(slash + 1);
    Require.that(
        PREFIX.matcher(length).matches(), "the prefix after the slash must be a number of bits");
    return new AddressBlock(address, Integer.parseInt(length));
  }

  /**
   * Reads an IPv4 address in four decimal parts without leading zeros, or an IPv6 address without a
   * zone. An IPv4-mapped IPv6 address becomes the IPv4 address that it stands for.
   *
   * @throws IllegalArgumentException where {@code literal} is null or anything else, such as a name
   */
  public static InetAddress parseAddress(String literal) {
    // The form comes first, because the JDK asks the system for the interface that a zone names.
    if (literal != null
        && literal.length() <= LONGEST_LITERAL
        && (!literal.contains(":") || IPV6.matcher(literal).matches())) {
      try {
        InetAddress address = InetAddress.ofLiteral(literal);
        // The JDK also accepts fewer than four parts, and leading zeros.
        if (literal.contains(":") || literal.equals(address.getHostAddress())) {
          return address;
        }
      } catch (IllegalArgumentException e) {
        // The exception is dropped, because its message quotes untrusted input.
      }
    }
    throw new IllegalArgumentException("not an IP address");
  }

  /** Whether {@code address} lies in this block; never across IPv4 and IPv6. */
  public boolean contains(InetAddress address) {
    return bits(address) == bits(network) && masked(address, prefix).equals(network);
  }

  /** The block in CIDR notation. */
  @Override
  public String toString() {
    return network.getHostAddress() + "/" + prefix;
  }

  private static int bits(InetAddress address) {
    return address instanceof Inet6Address ? 128 : 32;
  }

  private static InetAddress masked(InetAddress address, int prefix) {
    if (prefix == 32 && address instanceof Inet4Address) {
      return address;
    }
    byte[] bytes = address.getAddress();
    for (int i = 0; i < bytes.length; i++) {
      int kept = Math.clamp(prefix - 8 * i, 0, 8);
      bytes[i] &= (byte) (0xff00 >> kept);
    }
    try {
      return InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an IP address must have 4 or 16 bytes", e);
    }
  }
}
