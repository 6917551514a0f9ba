package io.novakms.config;

import static io.novakms.config.TestConfigs.assertRefused;
import static io.novakms.config.TestConfigs.load;
import static io.novakms.config.TestConfigs.loaded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The variables for proxies, as other tools write and read them. */
class EgressTest {
  /** Nodes and the command read no {@code all_proxy}, and take an empty variable for unset. */
  static Stream<JsonNode> casesOfTheClients() throws IOException {
    return new ObjectMapper()
        .readTree(new File("src/test/resources/vectors/proxies.json"))
        .path("cases")
        .valueStream()
        .filter(known -> !known.path("name").asString().matches("(?i).*all_proxy.*|empty lower.*"));
  }

  @ParameterizedTest
  @MethodSource("casesOfTheClients")
  void commandChoosesTheSameProxyAsTheClients(JsonNode known) {
    Map<String, String> environment = new HashMap<>();
    known
        .path("environment")
        .forEachEntry((name, value) -> environment.put(name, value.asString()));
    URI url = URI.create(known.path("url").asString());
    boolean isHttps = url.getScheme().equals("https");
    int usualPort = isHttps ? 443 : 80;

    Optional<HttpProxy> proxy =
        Egress.ofProgram(environment)
            .proxyFor(isHttps, url.getHost(), url.getPort() < 0 ? usualPort : url.getPort());

    assertThat(proxy.map(address -> "http://" + address))
        .isEqualTo(Optional.ofNullable(known.path("proxy").stringValue(null)));
  }

  @ParameterizedTest
  @CsvSource({
    "http://proxy.example:3128, proxy.example:3128,",
    "http://proxy.example:3128/, proxy.example:3128,",
    "HTTP://Proxy.Example:3128//, proxy.example:3128,",
    "proxy.example:3128, proxy.example:3128,",
    "proxy_1, proxy_1:80,",
    "http://127.0.0.1:3128/, 127.0.0.1:3128,",
    "'http://[::1]:3128', '[::1]:3128',",
    "http://user:pass@proxy:3128, proxy:3128, user:pass",
    "user:pass@proxy:3128, proxy:3128, user:pass",
    "http://user@proxy:3128, proxy:3128, user:",
    "http://us%40er:p%3Ass%2F1+2@proxy:3128, proxy:3128, us@er:p:ss/1+2",
    "http://user:p@ss/100%@proxy:3128, proxy:3128, user:p@ss/100%"
  })
  void proxyIsReadInTheFormsOfOtherTools(String text, String shown, String userInfo) {
    Egress egress = load("HTTPS_PROXY", text).egress();

    assertThat(egress.https().orElseThrow()).hasToString(shown);
    assertThat(egress.https().orElseThrow().authorization().map(SensitiveText::reveal))
        .isEqualTo(Optional.ofNullable(userInfo).map(EgressTest::basic));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://user:hunter2@proxy:3128",
        "socks5://user:hunter2@proxy:1080",
        "http://user:hunter2@",
        "http://user:hunter2@proxy:99999",
        "proxy:3128@user:hunter2",
        "http://proxy:hunter2",
        "http://proxy:3128/hunter2"
      })
  void malformedProxyIsRefusedByNameWithoutItsPassword(String text) {
    for (String name : List.of("HTTPS_PROXY", "https_proxy", "HTTP_PROXY", "http_proxy")) {
      assertRefused(name, text)
          .withMessageContaining("- " + name + " is '(hidden)': it")
          .withMessageContaining("; allowed: `http://host:port`")
          .withMessageNotContaining("hunter2");
      assertThatExceptionOfType(ConfigException.class)
          .isThrownBy(() -> Egress.ofProgram(Map.of(name, text)))
          .withMessageContaining(name)
          .withMessageNotContaining("hunter2");
    }
  }

  @Test
  void smallLettersWinAndPasswordsAreNotLogged() {
    LoadedConfig loaded =
        loaded(
            "HTTPS_PROXY", "http://upper:1",
            "https_proxy", "http://user:hunter2@lower:2");

    assertThat(loaded.config().egress().https().orElseThrow()).hasToString("lower:2");
    assertThat(loaded.effective()).contains("HTTPS_PROXY=lower:2");
    assertThat(loaded.config().toString()).doesNotContain("hunter2");
    assertThat(Egress.ofProgram(Map.of("HTTPS_PROXY", "upper:1", "https_proxy", "lower:2")).https())
        .hasToString("Optional[lower:2]");
  }

  @ParameterizedTest
  @CsvSource({
    "node.example, node.example, true",
    "node.example, a.node.example, true",
    "node.example, anode.example, false",
    ".node.example, a.node.example, true",
    ".node.example, node.example, true",
    "*.node.example, a.node.example, true",
    "node.example., NODE.example, true",
    "node.example, node.example., true",
    "node.example:443, node.example, true",
    "node.example:8443, node.example, false",
    "'other,node.example', node.example, true",
    "'other  node.example', node.example, true",
    "'other, , node.example,', node.example, true",
    "*, node.example, true",
    "*, 10.1.2.3, true",
    "10.1.2.3, 10.1.2.3, true",
    "10.0.0.0/8, 10.1.2.3, true",
    "10.1.2.3/8, 10.9.9.9, true",
    "10.0.0.0/8, 11.1.2.3, false",
    "192.168.*, 192.168.3.4, true",
    "10.1.2.3:443, 10.1.2.3, true",
    "2001:db8::/32, '[2001:db8::1]', true",
    "'[2001:db8::1]', '[2001:db8::1]', true",
    "'[2001:db8::1]:443', '2001:db8::1', true",
    "'[2001:db8::1]:80', '2001:db8::1', false",
    "other, localhost, true",
    "other, a.localhost, true",
    "other, 127.0.0.2, true",
    "other, '[::1]', true",
  })
  void exceptionsAreReadInTheFormsOfOtherTools(String list, String host, boolean isDirect) {
    Egress egress = load("HTTPS_PROXY", "proxy:3128", "NO_PROXY", list).egress();

    assertThat(egress.proxyFor(true, host, 443).isEmpty()).isEqualTo(isDirect);
    assertThat(egress.proxyFor(false, host, 443)).as("there is none for http").isEmpty();
  }

  @Test
  void exceptionThatIsNoneOfTheFormsIsWarnedOf() {
    String list = "<local>,10.0.0.0/99,node.example";

    assertThat(loaded("no_proxy", list).warnings())
        .containsExactly(
            "NO_PROXY: '<local>' is not a host, address or block, and has no effect",
            "NO_PROXY: '10.0.0.0/99' is not a host, address or block, and has no effect");
  }

  @Test
  void exceptionWithMoreThanOnePortCoversNothing() {
    assertThat(new ProxyExceptions(List.of("node.example:1:x")).cover("node.example", 1)).isFalse();
  }

  @Test
  void enclaveHasNoWayToAHostThatIsExceptedFromItsProxy() {
    Egress set = Egress.ofProgram(Map.of("HTTPS_PROXY", "proxy:3128", "NO_PROXY", "node.example"));
    Egress egress = new Egress(true, set.https(), set.http(), set.exceptions());

    assertThat(egress.whyNoWay(true, "node.example", 443).orElseThrow()).contains("NO_PROXY lists");
    assertThat(egress.whyNoWay(false, "node.example", 80).orElseThrow()).contains("HTTP_PROXY");
    assertThat(egress.whyNoWay(true, "127.0.0.1", 443)).isEmpty();
  }

  private static String basic(String userInfo) {
    return "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(StandardCharsets.UTF_8));
  }
}
