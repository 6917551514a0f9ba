package io.novakms.config;

import io.novakms.model.AddressBlock;
import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Which hosts are reached without the proxy, as {@code NO_PROXY} lists them. No name is looked up:
 * an address matches only a host that is one.
 *
 * @param entries a host, which stands for all names below it, too, with or without a dot before it;
 *     a name or an address with {@code *} in it; an address or a block of addresses; each with or
 *     without a port
 */
public record ProxyExceptions(List<String> entries) {
  /** No host but this machine, which never needs a proxy. */
  public static final ProxyExceptions NONE = new ProxyExceptions(List.of());

  /** No entry contains a quote, so quotes are dropped however they are nested. */
  private static final Pattern SEPARATOR = Pattern.compile("[,;\\s\\p{Z}\"'\\x{201c}\\x{201d}]+");

  private static final Pattern FORM =
      Pattern.compile(
          "(?<host>[^\\[\\]:]+|\\[?[0-9a-f:.]*:[0-9a-f:.]*]?(/[0-9]+)?)(:(?<port>[0-9]+))?");
  private static final Pattern NAME = Pattern.compile("[\\w.*-]+");
  private static final Pattern LOCALHOST = Pattern.compile("(.+\\.)?localhost\\.?");

  /** Reads a list that is separated by commas, semicolons or white space. */
  static ProxyExceptions parse(String text) {
    return new ProxyExceptions(
        SEPARATOR
            .splitAsStream(TypedText.unquoted(text).toLowerCase(Locale.ROOT))
            .map(TypedText::unquoted)
            .filter(entry -> !entry.isEmpty())
            .toList());
  }

  /** The entries that are none of the forms, and have no effect. */
  List<String> unread() {
    return entries.stream().filter(entry -> rule(entry).isEmpty()).toList();
  }

  /**
   * Whether {@code host} is reached directly.
   *
   * @param host as in a URI, so an IPv6 address has brackets
   */
  public boolean cover(String host, int port) {
    Target target = Target.of(host.toLowerCase(Locale.ROOT), port);
    return target.isThisMachine()
        || entries.stream().flatMap(entry -> rule(entry).stream()).anyMatch(r -> r.test(target));
  }

  private static Optional<Predicate<Target>> rule(String entry) {
    Matcher parts = FORM.matcher(entry);
    if (!parts.matches()) {
      return Optional.empty();
    }
    String port = parts.group("port");
    return hostRule(parts.group("host").replaceAll("[\\[\\]]", ""))
        .map(
            rule -> port == null ? rule : rule.and(to -> port.equals(Integer.toString(to.port()))));
  }

  private static Optional<Predicate<Target>> hostRule(String host) {
    Optional<AddressBlock> block = block(host);
    if (block.isPresent()) {
      return Optional.of(to -> to.address().filter(block.get()::contains).isPresent());
    }
    if (!NAME.matcher(host).matches()) {
      return Optional.empty();
    }
    String name = host.replaceFirst("^(\\*?\\.)", "").replaceFirst("\\.$", "");
    if (name.contains("*")) {
      Pattern glob = Pattern.compile(Pattern.quote(name).replace("*", "\\E.*\\Q"));
      return Optional.of(to -> glob.matcher(to.name()).matches());
    }
    return Optional.of(to -> ("." + to.name()).endsWith("." + name));
  }

  /** Others take a block whose address has bits beyond its prefix, such as 10.1.2.3/8. */
  private static Optional<AddressBlock> block(String text) {
    String[] parts = text.split("/", 2);
    try {
      InetAddress address = AddressBlock.parseAddress(parts[0]);
      if (parts.length == 1) {
        return Optional.of(AddressBlock.parse(text));
      }
      int prefix = Integer.parseInt(parts[1]);
      return Optional.of(AddressBlock.around(address, prefix))
          .filter(block -> block.prefix() == prefix);
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** What is to be reached: a name without a dot at its end, or an address. */
  private record Target(String name, Optional<InetAddress> address, int port) {
    static Target of(String host, int port) {
      String bare = host.replaceAll("[\\[\\]]", "").replaceFirst("\\.$", "");
      return new Target(bare, block(bare).map(AddressBlock::network), port);
    }

    boolean isThisMachine() {
      return address
          .map(InetAddress::isLoopbackAddress)
          .orElseGet(() -> LOCALHOST.matcher(name).matches());
    }
  }
}
