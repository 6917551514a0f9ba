package io.novakms.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.Anvil;
import io.novakms.security.Platform.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real node reads the chain through one provider. */
@Tag("ci")
class SingleProviderTest {
  @ParameterizedTest
  @CsvSource({"8453, false, false", "8453, true, true", "31337, false, true"})
  void nodeServesOnAPublicChainOnlyIfItsOperatorStatesThat(
      int chainId, String isStated, boolean serves, @TempDir Path directory) throws Exception {
    try (Anvil anvil = Anvil.start(Anvil.Options.DEFAULT.withChainId(chainId))) {
      Platform platform = new Platform(anvil.url(), directory);
      try {
        Node node =
            platform.server(
                directory.resolve("node"),
                Map.of("KMS_BOOTSTRAP", "generate", "KMS_ALLOW_SINGLE_PROVIDER", isStated));

        String status =
            await()
                .atMost(Duration.ofMinutes(2))
                .until(
                    () -> node.get("/status"),
                    text ->
                        text.matches(
                            "(?s).*(KMS_ALLOW_SINGLE_PROVIDER|service_available\":true).*"));

        assertThat(status.contains("KMS_ALLOW_SINGLE_PROVIDER=true")).isNotEqualTo(serves);
        assertThat(node.opensUnless("chain_unreachable")).isEqualTo(serves);
      } finally {
        platform.stop();
      }
    }
  }
}
