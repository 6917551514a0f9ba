package io.novakms.client;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The proxy that {@code http_proxy}, {@code https_proxy}, {@code all_proxy} and {@code no_proxy}
 * name, in small or capital letters. Java doesn't read them, and an enclave has no other way out.
 * If they name no proxy, Java's own settings apply, such as {@code -Dhttps.proxyHost}. Loopback is
 * always reached directly.
 */
final class EnvironmentProxy {
  private static final String DISABLED_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";

  /** Explains a 407, after the proxy's name. */
  static final String REJECTED =
      " wants a valid user and password (407); put them in the proxy's URL. If they"
          + " are right, start Java with -D"
          + DISABLED_SCHEMES
          + "= so that it may send them";

  private static final List<Proxy> DIRECT = List.of(Proxy.NO_PROXY);
  private static final int DEFAULT_PORT = 80;

  private final Map<String, String> environment;
  private final NoProxy direct;

  EnvironmentProxy(Map<String, String> environment) {
    this.environment = environment;
    this.direct = new NoProxy(variable("no_proxy").orElse(""));
  }

  List<Proxy> select(URI uri) {
    return address(uri)
        .map(proxy -> new InetSocketAddress(proxy.getHostString(), proxy.getPort()))
        .map(proxy -> List.of(new Proxy(Proxy.Type.HTTP, proxy)))
        .orElse(DIRECT);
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
    if (forScheme("https").flatMap(EnvironmentProxy::userInfo).isPresent()
        && System.getProperty(DISABLED_SCHEMES) == null) {
      System.setProperty(DISABLED_SCHEMES, "");
    }
  }

  private Optional<String> setting(URI uri) {
    return direct.covers(uri)
        ? Optional.empty()
        : forScheme(uri.getScheme().toLowerCase(Locale.ROOT));
  }

  /** {@code all_proxy} often names a SOCKS proxy for other programs, which is ignored. */
  private Optional<String> forScheme(String scheme) {
    return variable(scheme + "_proxy")
        .or(
            () ->
                variable("all_proxy")
                    .filter(text -> !text.matches("(?i)(?!https?:)[a-z0-9]+://.*")))
        .map(text -> text.replaceFirst("(?i)^http://", ""));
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

  /**
   * Returns the proxy for {@code uri}, without a DNS lookup.
   *
   * @throws IllegalArgumentException if its setting is malformed, or has another scheme than http
   */
  Optional<InetSocketAddress> address(URI uri) {
    return setting(uri)
        .map(EnvironmentProxy::parse)
        .map(
            proxy ->
                InetSocketAddress.createUnresolved(
                    proxy.getHost(), proxy.getPort() < 0 ? DEFAULT_PORT : proxy.getPort()))
        .or(() -> ofJvm(uri));
  }

  private Optional<InetSocketAddress> ofJvm(URI uri) {
    ProxySelector jvm = ProxySelector.getDefault();
    if (jvm == null || uri.getHost() == null || direct.covers(uri)) {
      return Optional.empty();
    }
    return jvm.select(uri).stream()
        .findFirst()
        .filter(proxy -> proxy.type() == Proxy.Type.HTTP)
        .map(proxy -> (InetSocketAddress) proxy.address());
  }

  private static URI parse(String text) {
    // The JDK speaks only plain HTTP to a proxy, which would expose the password.
    if (text.matches("(?s)[A-Za-z0-9]+://.*")) {
      throw new IllegalArgumentException(
          "the proxy in the environment must start with http://, because Java can't reach a proxy"
              + " over TLS or SOCKS; name its plain HTTP port, or add this host to no_proxy");
    }
    try {
      return new URI("http://" + text.substring(text.lastIndexOf('@') + 1)).parseServerAuthority();
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(
          "http_proxy, https_proxy and all_proxy must have the form http://[user:password@]host:port");
    }
  }

  private Optional<String> variable(String name) {
    String small = environment.get(name);
    String value = small == null ? environment.get(name.toUpperCase(Locale.ROOT)) : small;
    return Optional.ofNullable(value).map(ClientSettings::unquoted).filter(text -> !text.isEmpty());
  }
}
