package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

/** What loggers and error reporters can see has no secret. */
class DisclosureTest {
  private static final String SECRET = "sk-0123456789";
  private static final String KEY = "5a".repeat(32);

  @Test
  void jacksonWritesAValueWithoutItsBytes() throws IOException {
    Value value = new FakeKms("seed").setSecret("name", SECRET).secret("name");

    assertThat(Json.object(new ObjectMapper().writeValueAsString(value)).propertyNames())
        .containsExactlyInAnyOrder("updatedAtMs", "version");
  }

  @Test
  void jacksonStillReadsAValueThatAnEarlierReleaseWrote() throws IOException {
    String json = "{\"bytes\": \"aGk=\", \"updatedAtMs\": 1, \"version\": \"v\"}";

    assertThat(new ObjectMapper().readValue(json, Value.class).text()).isEqualTo("hi");
  }

  @Test
  void jacksonAndToStringShowNoKeyAndNoWrittenValue() throws IOException {
    ObjectMapper mapper = new ObjectMapper();
    InstanceKeys keys = TestKeys.random();
    NovaKms kms =
        NovaKms.nodes(
            Nodes.listed(
                new Node(URI.create("http://127.0.0.1:1"), keys.wallet(), keys.teePubkey())),
            keys);
    var put = Operation.put("k", SECRET.getBytes(StandardCharsets.UTF_8));
    var derive = Operation.derive("p");
    Results results = new FakeKms("seed").batch(List.of(put, derive));

    for (Object holder : List.of(keys, kms, put, results)) {
      assertThat(mapper.writeValueAsString(holder)).isEqualTo("{}");
      assertThat(holder.toString()).doesNotContain(SECRET).hasSizeLessThan(KEY.length());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "%sz", "%s\0", "-----BEGIN PRIVATE KEY-----%s"})
  void malformedKeyIsNotQuoted(String form) {
    String text = form.formatted(KEY);
    Map<String, String> settings =
        Map.of(
            "nova-kms.client.via", "nodes",
            "nova-kms.client.rpc-url", "http://127.0.0.1:1",
            "nova-kms.client.registry", SigningContract.PAYEE,
            "nova-kms.client.kms-app-id", "1",
            "nova-kms.client.wallet-key-file", text + "x");

    assertThat(
            List.of(
                catchThrowable(() -> InstanceKeys.of(text, text)),
                catchThrowable(() -> new ClientSettings(settings::get).connect())))
        .allSatisfy(
            failure -> assertThat(Throwables.getStackTrace(failure)).doesNotContain("5a5a5a"));
  }
}
