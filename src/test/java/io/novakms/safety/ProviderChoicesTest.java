package io.novakms.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.TestSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProviderChoicesTest {
  private static final List<String> CHOICES =
      List.of("KMS_ALLOW_SINGLE_PROVIDER", "KMS_ALLOW_HTTP_PROVIDER");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          false | https://a/hidden                        | SINGLE
          false | http://127.0.0.1:1                      | SINGLE
          false | https://a/1,https://A./2,https://b      | SINGLE
          false | http://10.0.0.1                         | SINGLE HTTP
          false | https://a,https://b,http://c/hidden     | HTTP
          false | https://a,https://b                     | ''
          false | http://localhost:1,http://127.0.0.1:2   | ''
          true  | https://a                               | SINGLE
          true  | http://127.0.0.1:18545                  | ''
          """)
  void publicChainNeedsEachRiskStated(String inEnclave, String urls, String risks) {
    Map<String, String> settings = new HashMap<>(Map.of("IN_ENCLAVE", inEnclave, "NODE_URL", urls));
    CHOICES.forEach(name -> settings.put(name, ""));
    List<String> needed =
        CHOICES.stream().filter(name -> risks.contains(name.split("_")[2])).toList();

    String refusal = refusal(settings).orElse("");

    assertThat(CHOICES).filteredOn(refusal::contains).isEqualTo(needed);
    assertThat(refusal).doesNotContain("hidden");
    needed.forEach(name -> settings.put(name, "true"));
    assertThat(refusal(settings)).isEmpty();
  }

  private static Optional<String> refusal(Map<String, String> settings) {
    return ProviderRules.refusalOnPublicChain(TestSettings.with(settings));
  }
}
