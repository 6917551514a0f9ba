package io.novakms.peer;

import io.novakms.config.TypedUrl;
import io.novakms.model.AddressBlock;
import io.novakms.model.Require;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.URI;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Which URLs a peer may have (protocol, section 2): https in an enclave, http or https outside; a
 * host; no user info, query or fragment; and, unless private addresses are allowed, no address that
 * is not public. The addresses of a host name are only known after a look-up, so {@link #objection}
 * checks every address right before a connection.
 *
 * <p>People type the URLs into the registry, so what can be read is read ({@link TypedUrl}); a host
 * name may have an underscore, as those of containers do.
 *
 * @param inEnclave whether only https will do
 * @param allowPrivateAddresses {@code KMS_ALLOW_PRIVATE_PEERS}: whether an address may be one that
 *     is not public
 */
public record UrlPolicy(boolean inEnclave, boolean allowPrivateAddresses) {
  private static final int MAX_LENGTH = 2048;
  private static final Pattern IPV4 = Pattern.compile("[0-9]+(\\.[0-9]+){3}");
  // Some resolvers read it as one big number, others as a name.
  private static final Pattern NUMBER = Pattern.compile("(.*\\.)?([0-9]+|0x[0-9a-f]*)");
  private static final Pattern LOCALHOST = Pattern.compile("(.+\\.)?localhost");

  /** The URL is fine, but for {@code KMS_ALLOW_PRIVATE_PEERS} of this node. */
  static final class PrivateHostException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    PrivateHostException(String what) {
      super("its host is " + what + ", and KMS_ALLOW_PRIVATE_PEERS is false");
    }
  }

  /**
   * Brings {@code url} to its normal form: scheme and host in lower case, no default port, no dot
   * segments, no slash at the end. Equal URLs are equal then. Asks no name server. {@link
   * URI#getHost} of the result is null where the host is a name with an underscore.
   *
   * @throws IllegalArgumentException where the policy refuses it; the message says why and does not
   *     repeat the URL, which is its operator's text
   */
  public URI check(String url) {
    Require.that(url != null && !url.isBlank(), "there is no URL");
    Require.that(url.length() <= MAX_LENGTH, "it is longer than " + MAX_LENGTH + " characters");
    URI uri = TypedUrl.parseOfWeb(url);
    Require.that(
        uri.toString().chars().allMatch(c -> c > ' ' && c < 0x7f),
        "it has a character that is not allowed in a URL");
    String scheme = uri.getScheme();
    Require.that(!inEnclave || scheme.equals("https"), "it must start with https:// in an enclave");
    Require.that(uri.getRawQuery() == null, "it must not have a query");
    return URI.create(
        scheme + "://" + host(TypedUrl.host(uri)) + port(TypedUrl.port(uri), scheme) + path(uri));
  }

  /** Why this node must not connect to {@code address}, in words; empty where it may. */
  public Optional<String> objection(InetAddress address) {
    return allowPrivateAddresses ? Optional.empty() : AddressRules.objection(address);
  }

  /**
   * The address that {@code host} spells, where it is no name.
   *
   * @param host as in a URI, so an IPv6 address has brackets; null for a name that {@link URI}
   *     takes for none
   * @throws IllegalArgumentException where it looks like an address, and is none
   */
  public static Optional<InetAddress> literal(String host) {
    if (host == null) {
      return Optional.empty();
    }
    if (host.startsWith("[") && host.endsWith("]")) {
      return Optional.of(AddressBlock.parseAddress(host.substring(1, host.length() - 1)));
    }
    return IPV4.matcher(host).matches()
        ? Optional.of(AddressBlock.parseAddress(host))
        : Optional.empty();
  }

  private String host(String registered) {
    String host = registered.toLowerCase(Locale.ROOT);
    if (host.endsWith(".")) {
      host = host.substring(0, host.length() - 1);
    }
    Optional<InetAddress> literal = literal(host);
    if (literal.isPresent()) {
      checkLiteral(host, literal.get());
      return host;
    }
    Require.that(!NUMBER.matcher(host).matches(), "its host is neither a name nor an IP address");
    if (!allowPrivateAddresses && LOCALHOST.matcher(host).matches()) {
      throw new PrivateHostException("a loopback name");
    }
    return host;
  }

  private void checkLiteral(String host, InetAddress address) {
    if (host.startsWith("[") && !allowPrivateAddresses) {
      // A name server may answer with such a form; a registered URL has no reason to.
      Require.that(
          !(address instanceof Inet4Address) && !AddressRules.isNat64(address),
          "its host is an IPv4 address in IPv6 form");
    }
    Optional<String> objection = objection(address);
    if (objection.isPresent()) {
      throw new PrivateHostException(objection.get());
    }
  }

  private static String port(int port, String scheme) {
    return port == -1 || port == (scheme.equals("https") ? 443 : 80) ? "" : ":" + port;
  }

  private static String path(URI uri) {
    String path = uri.normalize().getRawPath();
    Require.that(!(path + "/").contains("/../"), "its path must not leave the root with '..'");
    return path.replaceFirst("/+$", "");
  }
}
