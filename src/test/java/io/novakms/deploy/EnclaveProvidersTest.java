package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.node.Finding;
import io.novakms.safety.SettingRules;
import io.novakms.testing.ImageSettings;
import io.novakms.testing.TestSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The build and the safety check agree on which values of {@code NODE_URL} an image may have. */
class EnclaveProvidersTest {
  private static final String SCRIPT = "server-config/enclave/check-providers.sh";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | false | ''
          true  | false | http://127.0.0.1:18545
          true  | false | https://a.example/hidden
          true  | false | https://a.example,https://b.example,
          true  | false | https://a.example,,https://b.example
          true  | false | https://a.example/1, "https://a.example/2", https://b.example
          true  | false | https://a.example/hidden,HTTPS://A.example.:8443?hidden,https://b.example
          true  | false | http://127.0.0.1:18545,http://localhost:18546,https://a.example
          true  | false | http://[::1]:18545,http://127.0.0.2:18546,https://a.example
          true  | false | https://a.example/1,https://a.example/2,https://b.example,https://c.example
          false | false | https://a.example/hidden,https://b.example,https://c_c.example
          false | false | "https://a.example", "https://b.example" , https://c.example,
          false | false | http://127.0.0.1:18545,https://a.example,https://b.example
          false | false | https://a/1,https://a/2,https://b,https://c,https://d
          false | true  | http://a.example/hidden,https://b.example,https://c.example
          false | true  | http://10.0.0.5:8545,https://b.example,https://c.example
          true  | true  | http://127.0.0.1.example
          """)
  void buildAndCheckWarnOfASingleSourceAndOfAProviderWithoutTls(
      boolean hasSingleSource, boolean lacksTls, String urls) throws Exception {
    String image = ImageSettings.of(ServerConfig.ROOT, Map.of("NODE_URL", urls)).get("NODE_URL");

    String printed = Tool.output(SCRIPT, image);
    List<Finding> found =
        SettingRules.check(
            TestSettings.with(Map.of("IN_ENCLAVE", "true", "NODE_URL", image)), false);

    List<String> codes = found.stream().map(Finding::code).toList();
    assertThat(printed.contains("one source")).as(printed).isEqualTo(hasSingleSource);
    assertThat(codes.contains("single_chain_source")).as("%s", codes).isEqualTo(hasSingleSource);
    assertThat(printed.contains("without TLS")).as(printed).isEqualTo(lacksTls);
    assertThat(codes.contains("provider_without_tls")).as("%s", codes).isEqualTo(lacksTls);
    assertThat(printed + found).doesNotContain("hidden");
  }

  @Test
  void scriptPrintsItsUsageWithoutAnArgument() throws Exception {
    assertThat(Tool.run(SCRIPT))
        .isEqualTo(new Tool.Outcome(2, "usage: check-providers.sh NODE_URL\n"));
  }

  @Test
  void dockerfileChecksTheProvidersWithAScriptThatTheImageHas() throws Exception {
    assertThat(Dockerfile.read("enclave/Dockerfile").all("RUN"))
        .contains("/opt/nova-kms/" + SCRIPT + " \"${NODE_URL}\"");
    assertThat(ServerConfig.read("enclave/assemble.sh")).contains(" check-providers.sh ");
  }
}
