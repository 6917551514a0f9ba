package io.novakms.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The proxy that {@code http_proxy}, {@code https_proxy} and {@code no_proxy} name, in small or
 * capital letters. Java doesn't read them, and an enclave has no other way out. Loopback is always
 * reached directly.
 */
final class EnvironmentProxy extends ProxySelector {
  private static final String DISABLED_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";

  /** Explains a 407. */
  static final String REJECTED =
      "the proxy answered 407. Check the user and password in https_proxy or http_proxy. If they"
          + " are right, start Java with -D"
          + DISABLED_SCHEMES
          + "= so that it may send them";

  private static final List<Proxy> DIRECT = List.of(Proxy.NO_PROXY);
  private static final int DEFAULT_PORT = 80;

  private final Map<String, String> environment;
  private final List<String> direct;

  EnvironmentProxy(Map<String, String> environment) {
    this.environment = environment;
    this.direct =
        Arrays.stream(variable("no_proxy").orElse("").toLowerCase(Locale.ROOT).split(","))
            .map(String::strip)
            .filter(host -> !host.isEmpty())
            .toList();
  }

  @Override
  public List<Proxy> select(URI uri) {
    return setting(uri).map(EnvironmentProxy::proxy).map(List::of).orElse(DIRECT);
  }

  /** Returns the {@code Proxy-Authorization} header for a request to {@code uri}. */
  Optional<String> authorization(URI uri) {
    return setting(uri)
        .flatMap(EnvironmentProxy::userInfo)
        .map(info -> info.contains(":") ? info : info + ":")
        .map(info -> "Basic " + Base64.getEncoder().encodeToString(decoded(info)));
  }

  /**
   * Lets the JDK send the password in {@code https_proxy}. By default it removes Basic credentials
   * from {@code CONNECT} requests. A value that the user chose for the property stays.
   */
  void allowPassword() {
    if (variable("https_proxy").flatMap(EnvironmentProxy::userInfo).isPresent()
        && System.getProperty(DISABLED_SCHEMES) == null) {
      System.setProperty(DISABLED_SCHEMES, "");
    }
  }

  private Optional<String> setting(URI uri) {
    return isDirect(uri.getHost().toLowerCase(Locale.ROOT))
        ? Optional.empty()
        : variable(uri.getScheme().toLowerCase(Locale.ROOT) + "_proxy")
            .map(text -> text.replaceFirst("^[A-Za-z0-9]+://", ""));
  }

  /** Splits at the last '@', since passwords are often written without percent-encoding. */
  private static Optional<String> userInfo(String setting) {
    int at = setting.lastIndexOf('@');
    return at <= 0 ? Optional.empty() : Optional.of(setting.substring(0, at));
  }

  private static byte[] decoded(String userInfo) {
    String escaped = userInfo.replaceAll("%(?![0-9a-fA-F]{2})", "%25").replace("+", "%2B");
    return URLDecoder.decode(escaped, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8);
  }

  private boolean isDirect(String host) {
    boolean isLoopback =
        host.equals("localhost") || host.startsWith("127.") || host.equals("[::1]");
    return isLoopback || direct.stream().anyMatch(name -> covers(name, host));
  }

  /** Whether {@code host} is {@code name}, or below it. */
  private static boolean covers(String name, String host) {
    String domain = name.startsWith(".") ? name.substring(1) : name;
    return name.equals("*") || host.equals(domain) || host.endsWith("." + domain);
  }

  /**
   * Checks the proxy setting that applies to {@code uri}, without a DNS lookup.
   *
   * @throws IllegalArgumentException if it is malformed
   */
  void check(URI uri) {
    setting(uri).ifPresent(EnvironmentProxy::parse);
  }

  private static URI parse(String text) {
    try {
      return new URI("http://" + text.substring(text.lastIndexOf('@') + 1)).parseServerAuthority();
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(
          "http_proxy and https_proxy must have the form http://[user:password@]host:port");
    }
  }

  private static Proxy proxy(String text) {
    URI uri = parse(text);
    int port = uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort();
    return new Proxy(Proxy.Type.HTTP, new InetSocketAddress(uri.getHost(), port));
  }

  private Optional<String> variable(String name) {
    String small = environment.get(name);
    String value = small == null ? environment.get(name.toUpperCase(Locale.ROOT)) : small;
    return Optional.ofNullable(value).map(String::strip).filter(text -> !text.isEmpty());
  }

  /** The exchange fails; nothing is to be remembered. */
  @Override
  public void connectFailed(URI uri, SocketAddress address, IOException failure) {}
}
