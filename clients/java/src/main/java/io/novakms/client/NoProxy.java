package io.novakms.client;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The hosts that are reached without a proxy: loopback, and the entries of {@code no_proxy}. */
final class NoProxy {
  private static final List<String> LOOPBACK = List.of("127.0.0.0/8", "::1");
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([0-9]{1,5})");
  private static final Pattern BLOCK = Pattern.compile("\\[?([0-9a-f.:]+)]?(?:/([0-9]{1,3}))?");
  private static final Pattern IPV4 =
      Pattern.compile("(?:(?:25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])(?:\\.(?!$)|$)){4}");

  private final List<String> entries;

  /** Reads a list of {@code *}, domains, addresses and blocks, each with an optional port. */
  NoProxy(String list) {
    entries = List.of(list.toLowerCase(Locale.ROOT).split("[,;\\s\"']+"));
  }

  boolean covers(URI url) {
    String host = unbracketed(url.getHost().toLowerCase(Locale.ROOT)).replaceFirst("\\.$", "");
    int port = Http.port(url);
    return host.equals("localhost")
        || LOOPBACK.stream().anyMatch(entry -> covers(entry, host))
        || entries.stream().anyMatch(entry -> covers(entry, host, port));
  }

  private static boolean covers(String entry, String host, int port) {
    Matcher parts = WITH_PORT.matcher(entry);
    return parts.matches()
        ? Integer.parseInt(parts.group(2)) == port && covers(parts.group(1), host)
        : covers(entry, host);
  }

  private static boolean covers(String name, String host) {
    Optional<byte[]> address = literal(host);
    Matcher block = BLOCK.matcher(name);
    Optional<byte[]> start = block.matches() ? literal(block.group(1)) : Optional.empty();
    if (start.isPresent()) {
      int bits = Byte.SIZE * start.get().length;
      int freeBits = block.group(2) == null ? 0 : bits - Integer.parseInt(block.group(2));
      return freeBits >= 0
          && address.filter(bytes -> bytes.length == start.get().length).isPresent()
          && new BigInteger(1, address.get()).xor(new BigInteger(1, start.get())).bitLength()
              <= freeBits;
    }
    String domain = name.replaceFirst("^\\*?\\.", "").replaceFirst("\\.$", "");
    return name.equals("*")
        || host.equals(domain)
        || (!domain.isEmpty() && address.isEmpty() && host.endsWith("." + domain));
  }

  /** Returns the bytes of an IP address. It asks no name server. */
  private static Optional<byte[]> literal(String text) {
    boolean isIpv4 = IPV4.matcher(text).matches();
    if (!isIpv4 && !text.contains(":")) {
      return Optional.empty();
    }
    try {
      return Optional.of(InetAddress.getByName(isIpv4 ? text : "[" + text + "]").getAddress());
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  private static String unbracketed(String host) {
    return host.replaceFirst("^\\[(.*)]$", "$1");
  }
}
