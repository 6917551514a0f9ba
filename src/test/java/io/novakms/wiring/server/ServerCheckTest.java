package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerCheckTest {
  private static final PayaraListener PLAIN =
      new PayaraListener("http-listener", true, false, "http-thread-pool");
  private static final PayaraListener HTTPS =
      new PayaraListener("https-listener", false, true, "http-thread-pool");
  private static final PayaraListener FRONT =
      new PayaraListener("front-listener", false, true, "http-thread-pool");
  private static final PayaraListener PROBES =
      new PayaraListener("http-listener", true, false, "health-pool");

  @Test
  void serverOfAWildFlyDomainIsToldThatItIsNotSupported() {
    System.setProperty("jboss.domain.base.dir", "/opt/wildfly/domain");
    try {
      assertThat(ServerCheck.ofWildFly(true, true, true).orElseThrow())
          .contains("domain mode is not supported")
          .doesNotContain("configure.sh");
    } finally {
      System.clearProperty("jboss.domain.base.dir");
    }
  }

  @Test
  void payaraAsItComesLacksAllOfIt() {
    assertThat(ServerCheck.ofPayara(List.of(PLAIN), List.of(PLAIN)))
        .hasValueSatisfying(
            warning ->
                assertThat(warning)
                    .contains("server-config/payara", "docs/guide/payara-console.md")
                    .contains("404", "can't delete values", "HTTP/2", "probes"));
  }

  @Test
  void instanceOfADomainIsToldItsTarget() {
    System.setProperty("com.sun.aas.instanceName", "kms-1");
    try {
      assertThat(ServerCheck.ofPayara(List.of(PLAIN), List.of(PLAIN)).orElseThrow())
          .contains("configure.sh --target kms-1 ");
    } finally {
      System.clearProperty("com.sun.aas.instanceName");
    }
  }

  @Test
  void payaraWithProbesAmongAllRequestsIsToldOfThem() {
    assertThat(ServerCheck.ofPayara(List.of(), List.of(HTTPS)))
        .hasValueSatisfying(
            warning -> assertThat(warning).contains("probes").doesNotContain("HTTP/2"));
  }

  @Test
  void payaraThatListensBeforeTheNodeIsThereIsToldThatAppsTakeTheirKeysForLost() {
    assertThat(ServerCheck.ofPayara(List.of(HTTPS), List.of(HTTPS, PROBES)))
        .hasValueSatisfying(
            warning ->
                assertThat(warning)
                    .contains(
                        "404", "keys are lost (https-listener)", "docs/guide/payara-console.md")
                    .doesNotContain("HTTP/2", "probes", "delete"));
  }

  @Test
  void payaraWithItsFilesLacksNothing() {
    assertThat(ServerCheck.ofPayara(List.of(), List.of(HTTPS, PROBES))).isEmpty();
    assertThat(ServerCheck.ofPayara(List.of(), List.of(FRONT, PROBES))).isEmpty();
  }

  @Test
  void payaraWithoutAPortForAppsIsToldWhatToSet() {
    assertThat(ServerCheck.ofPayara(List.of(), List.of(PROBES)))
        .hasValueSatisfying(
            warning -> assertThat(warning).contains("no port is open", "HTTPS_PORT or HTTP_PORT"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "${kms.https.port}", "${ENV=HTTP_PORT}", "", "-1"})
  void listenerWhosePortNobodySetIsOff(String port) {
    assertThat(PayaraListener.isPort(port)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"443", "8000", "65535"})
  void listenerWithAPortIsOn(String port) {
    assertThat(PayaraListener.isPort(port)).isTrue();
  }

  @Test
  void wildFlyIsToldOfHttp2() {
    assertThat(ServerCheck.ofWildFly(true, false, false))
        .hasValueSatisfying(
            warning ->
                assertThat(warning)
                    .contains("server-config/wildfly", "docs/guide/wildfly-console.md"));
    assertThat(ServerCheck.ofWildFly(false, false, false)).isEmpty();
  }

  @Test
  void ofAnUnknownServerNothingIsReported() {
    assertThat(WildFlyCheck.onceStarted(listeners -> {})).isEmpty();
  }
}
