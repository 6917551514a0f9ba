package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.Unavailable;
import io.novakms.client.NovaKmsException.Undecided;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The responses are those of the KMS proxy in nova-enclave-capsule 1.8.1. */
class CapsuleKmsTest {
  private final Map<String, JsonNode> asked = new ConcurrentHashMap<>();
  private volatile int status = 200;
  private volatile String answer = "{}";
  private final AtomicInteger requests = new AtomicInteger();
  private LocalServer runtime;
  private CapsuleApi api;
  private NovaKms kms;

  @BeforeEach
  void start() {
    runtime =
        LocalServer.http()
            .route(
                "/v1/",
                exchange -> {
                  requests.incrementAndGet();
                  asked.put(
                      exchange.getRequestURI().getPath(),
                      new ObjectMapper().readTree(exchange.getRequestBody()));
                  LocalServer.send(exchange, status, answer);
                });
    api = new CapsuleApi(runtime.url());
    kms = new CapsuleKms(api, false, NovaKms.DEADLINE, FewRounds::new);
  }

  @AfterEach
  void stop() {
    runtime.close();
  }

  @Test
  void keysAndValuesComeFromTheRuntime() {
    answer = "{\"key\":\"AQI=\"}";
    assertThat(kms.derive("a/path", "", 2)).containsExactly(1, 2);
    answer = "{\"found\":true,\"value\":\"aGVsbG8=\"}";
    assertThat(kms.get("greeting").orElseThrow().text()).isEqualTo("hello");
    answer = "{\"success\":true}";
    kms.put("greeting", new byte[] {1});
    assertThat(kms.delete("greeting")).isTrue();

    assertThat(asked.get("/v1/kms/derive"))
        .isEqualTo(Json.object().put("path", "a/path").put("context", "").put("length", 2));
    assertThat(asked.get("/v1/kms/kv/put"))
        .isEqualTo(Json.object().put("key", "greeting").put("ttl_ms", 0).put("value", "AQ=="));
  }

  @Test
  void format2WorksButErasableKeysDoNot() {
    answer = "{\"key\":\"" + "A".repeat(43) + "=\"}";

    byte[] sealed = kms.within(NovaKms.DEADLINE).inGeneration(0).encrypt(new byte[] {7});

    assertThat(asked.get("/v1/kms/derive").path("path").asString())
        .matches("nova-kms/encrypt/v2/[0-9a-f]{64}");
    assertThat(kms.decrypt(sealed)).containsExactly(7);
    assertThatThrownBy(() -> kms.withErasableKey("k")).hasMessageContaining("erasable keys");
  }

  @Test
  void encryptionNeedsConsentToGeneration0() {
    answer = "{\"key\":\"" + "A".repeat(43) + "=\"}";

    assertThatThrownBy(() -> kms.encrypt(new byte[1])).hasMessageContaining("inGeneration(0)");
  }

  @Test
  void whatTheRuntimeDidNotFindMayBeThere() {
    status = 404;
    answer = "{\"found\":false,\"value\":null}";

    assertThatThrownBy(() -> kms.get("wallet")).isInstanceOf(Undecided.class);
    assertThat(new CapsuleKms(api, true, NovaKms.DEADLINE).get("wallet")).isEmpty();
  }

  @Test
  void writeThatGot404IsNotReportedAsDone() {
    status = 400;
    answer = "KMS HTTP 404: {\"code\":\"not_found\",\"message\":\"no such key\"}";

    assertThatThrownBy(() -> kms.put("k", new byte[1])).isInstanceOf(Unavailable.class);
    assertThatThrownBy(() -> kms.delete("k")).isInstanceOf(Undecided.class);
  }

  @Test
  void deletionIsNotConfirmedByReadingAnotherKey() {
    status = 400;
    answer = "KMS HTTP 404: Not Found";

    assertThatThrownBy(() -> new CapsuleKms(api, true, NovaKms.DEADLINE).delete("a b"))
        .isInstanceOf(Undecided.class);
    assertThat(asked).containsOnlyKeys("/v1/kms/kv/delete");
  }

  @Test
  void missingRouteIsNotAMissingValue() {
    status = 404;
    answer = "Not Found";

    assertThatThrownBy(() -> new CapsuleKms(api, true, NovaKms.DEADLINE).get("k"))
        .isInstanceOf(Refused.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a b", ".", "..", "a/../b", "./a", "a/."})
  void keyThatCannotBeReadIsRefusedBeforeAnythingIsWritten(String key) {
    assertThatThrownBy(() -> kms.put(key, new byte[1])).isInstanceOf(Refused.class);
    assertThatThrownBy(() -> kms.get(key)).isInstanceOf(Refused.class);
    assertThat(asked).isEmpty();
  }

  @Test
  void dotsWithinASegmentAreAllowed() {
    answer = "{\"found\":true,\"value\":\"aGVsbG8=\"}";

    assertThat(kms.get("a/..b/.../c.")).isPresent();
  }

  @Test
  void writeIsNotRepeatedIfTheRuntimeLostItsConnectionToANode() {
    status = 503;
    answer = "error sending request for url (https://node.example/kms/data)";

    assertThatThrownBy(() -> kms.put("k", new byte[1])).isInstanceOf(Unavailable.class);
    assertThat(requests).hasValue(1);
  }

  @Test
  void writeIsRepeatedOnlyIfTheRuntimeAskedNoNode() {
    status = 400;
    answer = "KMS HTTP 502: <html>";
    assertThatThrownBy(() -> kms.put("k", new byte[1])).isInstanceOf(Unavailable.class);
    assertThat(requests).hasValue(1);

    status = 503;
    answer = "registry discovery failed";
    assertThatThrownBy(() -> kms.put("k", new byte[1])).isInstanceOf(Unavailable.class);
    assertThat(requests).hasValue(4);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "400 | KMS HTTP 503: {\"code\":\"undecided\",\"message\":\"m\"} | Undecided",
        "400 | KMS HTTP 503: {\"code\":\"not_replicated\",\"message\":\"m\"} | NotReplicated",
        "400 | KMS HTTP 503: {\"code\":\"service_unavailable\",\"message\":\"m\"} | Unavailable",
        "400 | KMS HTTP 409: {\"code\":\"conflict\",\"message\":\"m\"} | Conflict",
        "400 | KMS HTTP 507: {\"code\":\"storage_full\",\"message\":\"m\"} | StorageFull",
        "400 | KMS HTTP 413: {\"code\":\"too_large\",\"message\":\"m\"} | Refused",
        "400 | KMS HTTP 502: <html> | Unavailable",
        "400 | KMS mutual response signature verification failed | Unavailable",
        "400 | KMS KV value cannot be empty | Refused",
        "400 | value must not be empty | Refused",
        "503 | registry discovery returned no ACTIVE KMS nodes for app_id 1 | Unavailable"
      })
  void textsOfTheRuntimeAreToldApart(int status, String text, String name) {
    this.status = status;
    answer = text;

    assertThatThrownBy(() -> kms.put("k", new byte[1]))
        .isInstanceOf(NovaKmsException.class)
        .extracting(e -> e.getClass().getSimpleName())
        .isEqualTo(name);
  }

  @Test
  void walletFollowsARuntimeThatRestartedWithNewKeys() {
    InstanceKeys keys = new CapsuleKeys(api);
    for (String wallet : new String[] {"0x" + "1".repeat(40), "0x" + "2".repeat(40)}) {
      answer = Json.object().put("signature", "0x").put("address", wallet).toString();

      keys.sign("text");

      assertThat(keys.wallet()).isEqualTo(wallet);
    }
  }

  @Test
  void whatTheRuntimeDoesNotKnowIsSaidAtOnce() {
    assertThatThrownBy(() -> kms.address("treasury"))
        .isInstanceOf(Refused.class)
        .hasMessageContainingAll("NOVA_KMS_CLIENT_VIA=nodes", "provider", "egress.allow");
    assertThatThrownBy(() -> kms.put("k", new byte[1], Write.ifAbsent()))
        .isInstanceOf(Refused.class);
    assertThat(asked).isEmpty();
  }
}
