package io.novakms.conformance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One row of the table of networks that all clients and the command must handle alike. In its
 * texts, {@link CompanyNetwork} replaces each {@code {name}} by a port or a file.
 *
 * @param provider the URL of the chain's provider
 * @param node the node's registered URL
 * @param environment the variables of the client's process
 * @param proxyStatus how the proxies answer: 407 lets the right password pass, and 0 is silence
 * @param words what the error must say; empty if the call must succeed
 * @param advice the variables with which the call must then succeed, as the error advises
 */
record NetworkCase(
    String name,
    String provider,
    String node,
    Map<String, String> environment,
    int proxyStatus,
    List<String> words,
    Optional<Map<String, String>> advice) {
  /** Stands for {@code NOVA_KMS_CLIENT_CA_FILE}, or the command's {@code KMS_CA_FILE}. */
  static final String CA_FILE = "CA_FILE";

  /** Makes the runtime trust the company's authority, as it trusts a public one. */
  static final String PUBLIC_CA = "PUBLIC_CA";

  private static final String LOCAL = "http://127.0.0.5:{http}";
  private static final String NODE = "https://kms.test:{https}";
  private static final String PROVIDER = "https://chain.test:{https}";
  private static final String PROXY = "proxy.test:{proxy}";
  private static final String CA = "{ca}";

  /** The rows that CI runs. */
  static List<NetworkCase> common() {
    return List.of(
        row("the provider has the company's certificate", PROVIDER, LOCAL)
            .fails("chain", "certificate", CA_FILE)
            .worksWith(CA_FILE, CA),
        both("the first address refuses connections", "https://two.test:{https}"),
        proxied("the proxy forbids the node", LOCAL, NODE, 403)
            .fails("kms.test", "the proxy " + PROXY, "403", "no_proxy")
            .worksWith("no_proxy", "kms.test"),
        proxied("the proxy is reached over TLS", PROVIDER, NODE, 407)
            .with("https_proxy", "https://anna:made-up@proxy.test:{secureProxy}"));
  }

  /** The other rows. */
  static List<NetworkCase> further() {
    return List.of(
        row("the node has the company's certificate", LOCAL, NODE)
            .fails("kms.test", "certificate", CA_FILE)
            .worksWith(CA_FILE, CA),
        row("the provider has a public certificate, beside a CA file", PROVIDER, LOCAL)
            .with(PUBLIC_CA, CA)
            .with(CA_FILE, "{otherCa}"),
        row("the certificate is for another name", LOCAL, "https://other.test:{https}")
            .with(CA_FILE, CA)
            .fails("other.test", "certificate"),
        both("the first address refuses plain HTTP", "http://two.test:{http}"),
        both("the first address is silent", "https://slow.test:{https}"),
        both("only IPv6 works", "https://dual.test:{ipv6}"),
        row("both addresses refuse connections", LOCAL, "https://dual.test:{https}")
            .fails("dual.test"),
        proxied("the proxy's first address refuses connections", PROVIDER, NODE, 200)
            .with("https_proxy", "http://two.test:{proxy}"),
        proxied("the proxy wants a password", PROVIDER, NODE, 407)
            .fails("the proxy " + PROXY, "407", "password")
            .worksWith("https_proxy", "http://anna:made-up@" + PROXY),
        proxied("the proxy forbids the provider", PROVIDER, LOCAL, 403)
            .fails("chain", "the proxy " + PROXY, "403", "no_proxy")
            .worksWith("no_proxy", ".test"),
        proxied("the proxy forbids plain HTTP", "http://chain.test:{http}", LOCAL, 403)
            .fails("chain", "the proxy " + PROXY, "403", "no_proxy")
            .worksWith("no_proxy", "chain.test"),
        proxied("an enclave's proxy forbids the node", LOCAL, NODE, 401)
            .fails("the proxy " + PROXY, "401", "egress.allow"),
        proxied("the proxy can't reach the node", LOCAL, NODE, 503)
            .fails("kms.test", "the proxy " + PROXY, "503"),
        proxied("the proxy is silent", LOCAL, NODE, 0).fails("kms.test", "the proxy " + PROXY),
        proxied("the proxy is down", LOCAL, NODE, 200)
            .with("https_proxy", "http://127.0.0.4:{proxy}")
            .fails("the proxy 127.0.0.4:{proxy}", "https_proxy")
            .worksWith("https_proxy", "http://" + PROXY),
        row("the proxy has the company's certificate", LOCAL, "http://kms.test:{http}")
            .with("http_proxy", "https://proxy.test:{secureProxy}")
            .fails("certificate of the proxy proxy.test", CA_FILE)
            .worksWith(CA_FILE, CA));
  }

  /** Returns a node and a provider without any obstacle. */
  static NetworkCase direct() {
    return row("no obstacle", LOCAL, LOCAL);
  }

  /** Returns whether a client may not try again, because only a setting can end the fault. */
  boolean isLasting() {
    return !words.isEmpty() && (words.contains(CA_FILE) || proxyStatus / 100 == 4);
  }

  boolean hasSecureProxy() {
    return environment.values().stream().anyMatch(value -> value.contains("{secureProxy}"));
  }

  /**
   * Returns this row for Java and the command, which refuse a proxy that is reached over TLS. Their
   * advice is the proxy's plain port.
   */
  NetworkCase withoutSecureProxies() {
    String variable = node.startsWith("https") ? "https_proxy" : "http_proxy";
    return hasSecureProxy()
        ? fails("http://", "plain HTTP").worksWith(variable, "http://anna:made-up@" + PROXY)
        : this;
  }

  /** Returns this row after the user has followed the advice. */
  Optional<NetworkCase> advised() {
    return advice.map(
        variables -> {
          Map<String, String> all = new HashMap<>(environment);
          all.putAll(variables);
          return new NetworkCase(
              name + ", as advised", provider, node, all, proxyStatus, List.of(), Optional.empty());
        });
  }

  private static NetworkCase row(String name, String provider, String node) {
    return new NetworkCase(name, provider, node, Map.of(), 200, List.of(), Optional.empty());
  }

  private static NetworkCase both(String name, String url) {
    return row(name, url, url).with(CA_FILE, CA);
  }

  private static NetworkCase proxied(String name, String provider, String node, int status) {
    Map<String, String> environment =
        Map.of("https_proxy", "http://" + PROXY, "http_proxy", "http://" + PROXY, CA_FILE, CA);
    return new NetworkCase(name, provider, node, environment, status, List.of(), Optional.empty());
  }

  private NetworkCase with(String variable, String value) {
    Map<String, String> all = new HashMap<>(environment);
    all.put(variable, value);
    return new NetworkCase(name, provider, node, all, proxyStatus, words, advice);
  }

  private NetworkCase fails(String... said) {
    return new NetworkCase(name, provider, node, environment, proxyStatus, List.of(said), advice);
  }

  private NetworkCase worksWith(String variable, String value) {
    Optional<Map<String, String>> remedy = Optional.of(Map.of(variable, value));
    return new NetworkCase(name, provider, node, environment, proxyStatus, words, remedy);
  }

  @Override
  public String toString() {
    return name;
  }
}
