package io.novakms.config;

import static io.novakms.config.InvalidValueException.require;

import io.novakms.model.Parsing;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP proxy, as {@code HTTPS_PROXY} and {@code HTTP_PROXY} name it. Its {@code toString} is
 * {@code host:port}.
 *
 * @param host a name or an address; an IPv6 address has brackets
 * @param port its port
 * @param authorization the value of {@code Proxy-Authorization} (RFC 7617); empty where the proxy
 *     wants none
 */
public record HttpProxy(String host, int port, Optional<SensitiveText> authorization) {
  // A password may hold what belongs escaped: the last @ ends it, whatever comes before.
  private static final Pattern FORM =
      Pattern.compile(
          "((?i:http)://)?((?<user>(?!\\w+://).*)@)?"
              + "(?<host>[\\w.-]+|\\[[0-9a-fA-F:.]+])(:(?<port>[0-9]{1,5}))?/*");
  private static final Pattern OTHER_SCHEME = Pattern.compile("(?!(?i:http):)\\w+://");
  private static final Pattern LONE_PERCENT = Pattern.compile("%(?![0-9a-fA-F]{2})");
  private static final int HTTP = 80;
  private static final int MAX_PORT = 65_535;

  /**
   * Reads {@code http://user:password@host:port}, of which all but the host may be missing. User
   * and password may be percent-encoded.
   *
   * @throws IllegalArgumentException where it is something else; the message says why, and does not
   *     repeat it
   */
  static HttpProxy parse(String text) {
    Matcher parts = FORM.matcher(TypedText.unquoted(text));
    if (!parts.matches()) {
      throw new InvalidValueException(
          OTHER_SCHEME.matcher(text).lookingAt()
              ? "it does not begin with http://; the proxy itself must be reached over plain"
                  + " HTTP"
              : "it must be a host and a port, with nothing after them");
    }
    int port = parts.group("port") == null ? HTTP : Integer.parseInt(parts.group("port"));
    require(port > 0 && port <= MAX_PORT, "its port must be from 1 to " + MAX_PORT);
    return new HttpProxy(
        parts.group("host").toLowerCase(Locale.ROOT),
        port,
        Optional.ofNullable(parts.group("user")).map(HttpProxy::basic));
  }

  /** The proxy that {@code text} names; empty where it names none. */
  static Optional<HttpProxy> find(String text) {
    return Parsing.attempt(() -> parse(text));
  }

  private static SensitiveText basic(String userInfo) {
    String typed = userInfo.contains(":") ? userInfo : userInfo + ":";
    String encoded = LONE_PERCENT.matcher(typed).replaceAll("%25").replace("+", "%2B");
    byte[] both =
        URLDecoder.decode(encoded, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8);
    return new SensitiveText("Basic " + Base64.getEncoder().encodeToString(both));
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
