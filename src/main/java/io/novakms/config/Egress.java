package io.novakms.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How connections to peers and to providers of the chain leave this machine. What is on this
 * machine is always reached directly.
 *
 * @param inEnclave whether there is no network, so that a proxy is the only way out
 * @param https {@code HTTPS_PROXY}: the proxy for https URLs
 * @param http {@code HTTP_PROXY}: the proxy for http URLs
 * @param exceptions {@code NO_PROXY}: what is reached without them
 */
public record Egress(
    boolean inEnclave,
    Optional<HttpProxy> https,
    Optional<HttpProxy> http,
    ProxyExceptions exceptions) {
  /** From a machine with a network, without a proxy. */
  public static final Egress DIRECT =
      new Egress(false, Optional.empty(), Optional.empty(), ProxyExceptions.NONE);

  /**
   * That of a program which runs on its own, from its environment.
   *
   * @throws ConfigException where a variable is malformed
   */
  public static Egress ofProgram(Map<String, String> environment) {
    return new Egress(
        false,
        variable(environment, Settings.HTTPS_PROXY),
        variable(environment, Settings.HTTP_PROXY),
        variable(environment, Settings.NO_PROXY).orElse(ProxyExceptions.NONE));
  }

  private static <T> Optional<T> variable(Map<String, String> environment, Setting<T> setting) {
    return Stream.concat(setting.alias().stream(), Stream.of(setting.name()))
        .filter(name -> !TypedText.unquoted(environment.getOrDefault(name, "")).isBlank())
        .findFirst()
        .map(name -> read(setting, name, setting.type().cleaned(environment.get(name))));
  }

  private static <T> T read(Setting<T> setting, String name, String text) {
    try {
      return setting.type().parse(text);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(List.of(setting.fault(name, text, e)));
    }
  }

  /** Whether there is a proxy at all. */
  public boolean hasProxy() {
    return https.isPresent() || http.isPresent();
  }

  /**
   * The proxy through which a host is reached; empty where it is reached directly.
   *
   * @param isHttps whether by https, or else by http
   * @param host a name or an address
   */
  public Optional<HttpProxy> proxyFor(boolean isHttps, String host, int port) {
    return (isHttps ? https : http).filter(proxy -> !exceptions.cover(host, port));
  }

  /**
   * Why there is no way at all to a host that is reached directly; empty where there may be one.
   */
  public Optional<String> whyNoWay(boolean isHttps, String host, int port) {
    if (!inEnclave || ProxyExceptions.NONE.cover(host, port)) {
      return Optional.empty();
    }
    return Optional.of(
        (isHttps ? https : http).isPresent()
            ? "NO_PROXY lists it, and an enclave has no way out but the proxy"
            : "no proxy is set ("
                + (isHttps ? Settings.HTTPS_PROXY : Settings.HTTP_PROXY).name()
                + "), and an enclave has no other way out");
  }
}
