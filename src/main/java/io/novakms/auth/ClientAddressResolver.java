package io.novakms.auth;

import io.novakms.model.AddressBlock;
import io.novakms.model.Parsing;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds a client's address behind reverse proxies. {@code X-Forwarded-For} can be written by
 * anyone, so it is believed only from a trusted proxy, and only as far as the chain of trusted
 * proxies goes: from the right, the first hop that is no trusted proxy is the client.
 *
 * <p>In an enclave every connection comes from loopback, whoever made it. So an address there tells
 * nothing by itself, and the platform's front, which replaces the header, is believed unless other
 * proxies are named. Immutable.
 */
public final class ClientAddressResolver {
  // A hop may carry a port: 192.0.2.1:4711, [2001:db8::1]:4711.
  private static final Pattern BRACKETED = Pattern.compile("\\[([^\\]]*)\\](:[0-9]{1,5})?");
  private static final Pattern IPV4_WITH_PORT = Pattern.compile("([0-9.]+):[0-9]{1,5}");
  private static final InetAddress UNKNOWN = AddressBlock.parseAddress("0.0.0.0");

  // Where every request comes from in an enclave: read once.
  private static final String FRONT = "127.0.0.1";
  private static final InetAddress FRONT_ADDRESS = AddressBlock.parseAddress(FRONT);

  private final List<AddressBlock> trustedProxies;
  private final boolean inEnclave;

  /**
   * Believes the {@code X-Forwarded-For} of {@code trustedProxies}.
   *
   * @param inEnclave whether loopback is everybody, and the platform's front where no proxy is
   *     named
   */
  public ClientAddressResolver(List<AddressBlock> trustedProxies, boolean inEnclave) {
    this.trustedProxies = List.copyOf(trustedProxies);
    this.inEnclave = inEnclave;
  }

  /**
   * The client of a request.
   *
   * @param peer the address of the other end of the connection; where it is none, all such requests
   *     count as one client
   * @param forwardedFor the values of all {@code X-Forwarded-For} headers, in the order in which
   *     they came
   * @return the rightmost hop that is no trusted proxy; the leftmost hop, where all are; {@code
   *     peer}, where it is not trusted or a hop that matters is malformed. Where that is the
   *     address of a front, or loopback in an enclave, it is {@linkplain ClientAddress#isShared
   *     shared}
   */
  public ClientAddress resolve(String peer, List<String> forwardedFor) {
    InetAddress connected = hop(peer).orElse(UNKNOWN);
    boolean isFront = isFront(connected);
    InetAddress client = isFront ? named(forwardedFor).orElse(connected) : connected;
    boolean isShared =
        isFront && client.equals(connected) || inEnclave && client.isLoopbackAddress();
    return new ClientAddress(client, isShared);
  }

  /** The client that the header names; empty where there is none, or a hop that matters is not. */
  private Optional<InetAddress> named(List<String> forwardedFor) {
    String hops = String.join(",", forwardedFor);
    Optional<InetAddress> client = Optional.empty();
    // What lies left of the client is never looked at, so its length costs nothing.
    for (int end = forwardedFor.isEmpty() ? -1 : hops.length(); end >= 0; ) {
      int comma = hops.lastIndexOf(',', end - 1);
      client = hop(hops.substring(comma + 1, end).strip());
      if (client.filter(this::isFront).isEmpty()) {
        break;
      }
      end = comma;
    }
    return client;
  }

  /**
   * Whether {@code peer}, the address of the other end of a connection, is a proxy that was named.
   * The platform's front is none: it replaces {@code X-Forwarded-For}, and passes on what else a
   * client says.
   */
  public boolean isTrusted(String peer) {
    return hop(peer).filter(this::isTrusted).isPresent();
  }

  private boolean isTrusted(InetAddress address) {
    return trustedProxies.stream().anyMatch(block -> block.contains(address));
  }

  private boolean isFront(InetAddress address) {
    return inEnclave && trustedProxies.isEmpty() ? address.isLoopbackAddress() : isTrusted(address);
  }

  private static Optional<InetAddress> hop(String text) {
    if (FRONT.equals(text)) {
      return Optional.of(FRONT_ADDRESS);
    }
    return Parsing.attempt(() -> AddressBlock.parseAddress(withoutPort(text)));
  }

  private static String withoutPort(String text) {
    if (text == null) {
      return "";
    }
    if (text.indexOf(':') < 0 && !text.startsWith("[")) {
      return withoutZone(text);
    }
    Matcher bracketed = BRACKETED.matcher(text);
    if (bracketed.matches()) {
      return withoutZone(bracketed.group(1));
    }
    Matcher ipv4 = IPV4_WITH_PORT.matcher(text);
    return ipv4.matches() ? ipv4.group(1) : withoutZone(text);
  }

  // A server may name the interface of a link-local address: fe80::1%eth0.
  private static String withoutZone(String text) {
    int zone = text.indexOf('%');
    return zone < 0 ? text : text.substring(0, zone);
  }
}
