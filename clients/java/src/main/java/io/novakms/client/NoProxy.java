package io.novakms.client;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The hosts that are reached without a proxy: loopback, and the entries of {@code no_proxy}. */
final class NoProxy {
  private static final int IPV4_BITS = 32;
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;
  private static final List<String> LOOPBACK = List.of("127.0.0.0/8", "::1");
  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([0-9]{1,5})");
  private static final Pattern BLOCK = Pattern.compile("([0-9.]+)/([0-9]|[12][0-9]|3[0-2])");
  private static final Pattern IPV4 =
      Pattern.compile("(?:(?:25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])(?:\\.(?!$)|$)){4}");

  private final List<String> entries;

  /** Reads a list of {@code *}, domains, addresses and IPv4 blocks, each with an optional port. */
  NoProxy(String list) {
    entries = List.of(list.toLowerCase(Locale.ROOT).split("[,;\\s\"']+"));
  }

  boolean covers(URI url) {
    String host = unbracketed(url.getHost().toLowerCase(Locale.ROOT));
    int usualPort = url.getScheme().equalsIgnoreCase("https") ? HTTPS_PORT : HTTP_PORT;
    int port = url.getPort() < 0 ? usualPort : url.getPort();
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
    OptionalLong address = ipv4(host);
    Matcher block = BLOCK.matcher(name);
    if (block.matches()) {
      OptionalLong start = ipv4(block.group(1));
      int freeBits = IPV4_BITS - Integer.parseInt(block.group(2));
      return address.isPresent()
          && start.isPresent()
          && (address.getAsLong() ^ start.getAsLong()) >> freeBits == 0;
    }
    String domain = unbracketed(name).replaceFirst("^\\*?\\.", "");
    return name.equals("*")
        || host.equals(domain)
        || (!domain.isEmpty() && address.isEmpty() && host.endsWith("." + domain));
  }

  private static OptionalLong ipv4(String text) {
    if (!IPV4.matcher(text).matches()) {
      return OptionalLong.empty();
    }
    long address = 0;
    for (String part : text.split("\\.")) {
      address = address << Byte.SIZE | Integer.parseInt(part);
    }
    return OptionalLong.of(address);
  }

  private static String unbracketed(String host) {
    return host.replaceFirst("^\\[(.*)]$", "$1");
  }
}
