package io.novakms.safety;

import io.novakms.model.AddressBlock;
import io.novakms.model.Parsing;
import java.net.Inet4Address;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Classifies addresses without looking up any name. */
public final class Networks {
  /** Loopback, link-local and private blocks (RFC 1918, RFC 4193 and RFC 6598). */
  private static final List<AddressBlock> PRIVATE =
      Stream.of(
              "127.0.0.0/8",
              "10.0.0.0/8",
              "172.16.0.0/12",
              "192.168.0.0/16",
              "100.64.0.0/10",
              "169.254.0.0/16",
              "::1",
              "fc00::/7",
              "fe80::/10")
          .map(AddressBlock::parse)
          .toList();

  private static final int MIN_IPV4_PREFIX = 12;
  private static final int MIN_IPV6_PREFIX = 24;

  private Networks() {}

  /** Returns whether {@code block} has too many public addresses to be one party's servers. */
  static boolean isWide(AddressBlock block) {
    int minPrefix = block.network() instanceof Inet4Address ? MIN_IPV4_PREFIX : MIN_IPV6_PREFIX;
    return block.prefix() < minPrefix && !isPrivate(block);
  }

  /** Returns whether the host of {@code url} is this machine or a private address. */
  static boolean isPrivate(URI url) {
    return address(url).filter(Networks::isPrivate).isPresent();
  }

  private static boolean isPrivate(AddressBlock block) {
    return PRIVATE.stream()
        .anyMatch(outer -> outer.prefix() <= block.prefix() && outer.contains(block.network()));
  }

  /** Returns whether requests to {@code url} leave the machine without TLS. */
  public static boolean isUnencrypted(URI url) {
    return "http".equalsIgnoreCase(url.getScheme()) && !isLoopback(url);
  }

  /** Returns whether the host of {@code url} is this machine. */
  static boolean isLoopback(URI url) {
    return address(url).filter(host -> host.network().isLoopbackAddress()).isPresent();
  }

  private static Optional<AddressBlock> address(URI url) {
    // URI has no host for a name with an underscore, which is not an address either.
    String host = Objects.requireNonNullElse(url.getHost(), "").replace("[", "").replace("]", "");
    return Parsing.attempt(
        () -> AddressBlock.parse(host.equalsIgnoreCase("localhost") ? "::1" : host));
  }
}
