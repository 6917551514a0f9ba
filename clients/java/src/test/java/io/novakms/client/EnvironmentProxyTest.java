package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

class EnvironmentProxyTest {
  private static final Map<String, String> ENCLAVE =
      Map.of(
          "https_proxy", "http://127.0.0.1:10000",
          "HTTP_PROXY", "127.0.0.1:10001",
          "no_proxy", "localhost,127.0.0.1, .inside.example");

  @ParameterizedTest
  @CsvSource({
    "https://node.example, 10000",
    "http://node.example, 10001",
    "https://notinside.example, 10000",
    "https://a.inside.example, 0",
    "https://inside.example, 0",
    "http://127.0.0.1:18545, 0",
    "http://localhost:18545, 0"
  })
  void wayOutIsWhatTheEnvironmentSays(URI uri, int port) {
    Proxy proxy = new EnvironmentProxy(ENCLAVE).select(uri).get(0);

    assertThat(proxy.type()).isEqualTo(port == 0 ? Proxy.Type.DIRECT : Proxy.Type.HTTP);
    if (port != 0) {
      assertThat(((InetSocketAddress) proxy.address()).getPort()).isEqualTo(port);
    }
  }

  static Stream<JsonNode> table() {
    return Vectors.cases("proxies", "cases");
  }

  @ParameterizedTest
  @MethodSource("table")
  void choosesTheSameProxyAsTheOtherClients(JsonNode known) {
    Fields given = new Fields("", known.get("environment"));
    Map<String, String> environment = new HashMap<>();
    given.names().forEach(name -> environment.put(name, given.get(name).text()));

    assertThat(
            new EnvironmentProxy(environment)
                .address(URI.create(known.get("url").asString()))
                .map(proxy -> "http://" + proxy.getHostString() + ":" + proxy.getPort()))
        .isEqualTo(Optional.ofNullable(known.get("proxy").stringValue(null)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"corp.example.", ".corp.example.", "kms.corp.example.:443"})
  void entryThatEndsInADotCoversItsHosts(String entry) {
    EnvironmentProxy proxy =
        new EnvironmentProxy(Map.of("https_proxy", "http://127.0.0.1:1", "no_proxy", entry));

    assertThat(proxy.address(URI.create("https://kms.corp.example."))).isEmpty();
    assertThat(proxy.address(URI.create("https://kms.corp.example"))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "http://a b, https_proxy",
    "https://me:hunter2@127.0.0.1:1, must start with http://",
    "socks5://me:hunter2@127.0.0.1:1, must start with http://"
  })
  void unusableSettingIsNamedBeforeAnythingIsSent(String setting, String words) {
    Routes routes = new Routes(new EnvironmentProxy(Map.of("https_proxy", setting)));
    Http http = new Http(HttpClient.newBuilder().proxy(routes).build());
    HttpRequest request = HttpRequest.newBuilder(URI.create("https://node.invalid")).build();

    assertThatExceptionOfType(NodeException.class)
        .isThrownBy(() -> http.send(request, NovaKms.DEADLINE))
        .withMessageContaining(words)
        .withMessageNotContaining("hunter2")
        .matches(e -> e.isPermanent() && !e.wasSent());
  }

  @Test
  void withoutThemEverythingIsReachedDirectly() {
    assertThat(new EnvironmentProxy(Map.of()).select(URI.create("https://node.example")))
        .containsExactly(Proxy.NO_PROXY);
  }

  @Test
  void javasPropertiesApplyIfTheEnvironmentNamesNoProxy() {
    URI node = URI.create("https://node.example");
    Properties before = (Properties) System.getProperties().clone();
    try {
      System.setProperty("https.proxyHost", "127.0.0.1");
      System.setProperty("https.proxyPort", "3128");
      System.setProperty("http.nonProxyHosts", "*.corp.example");
      EnvironmentProxy proxy = new EnvironmentProxy(Map.of("no_proxy", "inside.example"));

      assertThat(proxy.address(node)).map(InetSocketAddress::getPort).contains(3128);
      assertThat(Stream.of("a.corp.example", "inside.example", "127.0.0.1"))
          .allSatisfy(host -> assertThat(proxy.address(URI.create("https://" + host))).isEmpty());
      assertThat(new EnvironmentProxy(ENCLAVE).address(node))
          .map(InetSocketAddress::getPort)
          .contains(10000);
    } finally {
      System.setProperties(before);
    }
  }
}
