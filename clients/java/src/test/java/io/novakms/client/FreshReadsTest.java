package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.Undecided;
import io.novakms.client.Requests.Request;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** What a read asks of a node for each choice of {@link NovaKms#consistent}. */
class FreshReadsTest {
  private static final String KEY = "nova-kms/secrets/s";

  private final InstanceKeys keys = TestKeys.random();
  @AutoClose private final FakeNode node = new FakeNode(keys.teePubkey());
  private final Http http = new Http(HttpClient.newHttpClient());
  private final NovaKms kms =
      new ClusterKms(
          new Cluster(Nodes.listed(node.node()), keys, http, FewRounds::new, () -> 0),
          Duration.ofMinutes(2));

  @ParameterizedTest
  @CsvSource({",''", "true,&consistent=true", "false,&consistent=false"})
  void everyReadPassesOnTheChoice(Boolean choice, String query) {
    node.answer = request -> response().put("fresh", true);
    NovaKms view = chosen(choice).within(Duration.ofMinutes(1));

    view.get(KEY);
    view.secret("s");
    view.keys();

    String get = "GET /kms/data?key=nova-kms%2Fsecrets%2Fs" + query;
    assertThat(node.requests)
        .filteredOn(request -> request.startsWith("GET /kms/"))
        .containsExactly(get, get, "GET /kms/data?prefix=&limit=10000" + query);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"|''", "true|,\"consistent\":true", "false|,\"local\":true"})
  void batchPassesOnTheChoiceExceptForConsistentReads(Boolean choice, String field) {
    node.answer =
        request -> {
          ObjectNode response = Json.object();
          response.putArray("results").add(response()).add(response());
          return response;
        };
    Operation<Optional<Value>> get = Operation.get(KEY);

    Results results = chosen(choice).batch(List.of(get, Operation.getConsistent(KEY)));

    assertThat(results.get(get)).isPresent();
    String entry = "{\"op\":\"get\",\"key\":\"" + KEY + "\"%s}";
    assertThat(node.bodies.get(0).path("operations"))
        .map(Object::toString)
        .containsExactly(entry.formatted(field), entry.formatted(",\"consistent\":true"));
  }

  @Test
  void unconfirmedReadNeverFallsBackToAnOwnCopy() {
    node.errorStatus = 503;
    node.errorCode = "undecided";

    assertThatThrownBy(() -> kms.get(KEY)).isInstanceOf(Undecided.class);
    assertThat(node.requests).noneMatch(request -> request.contains("consistent"));
  }

  @Test
  void consistentListIsRefusedIfTheNodeIgnoresTheDemand() {
    node.answer = request -> response();

    assertThatThrownBy(() -> kms.consistent(true).keys())
        .isInstanceOf(Refused.class)
        .hasMessageContaining("2.0.0");
  }

  @Test
  void readOfTheOwnCopyIsTheOnlyOneThatMeasuresANode() {
    Request get = Operation.get("k").newRequest(OptionalInt.empty());

    assertThat(get.isLocal(response())).isTrue();
    assertThat(get.isLocal(response().put("fresh", true))).isFalse();
  }

  @Test
  void readOfTheOwnCopyCanStillBeMadeConsistentForAnOwnWrite() {
    Request get = Operation.get("a&b").with(Consistency.OWN_COPY).newRequest(OptionalInt.empty());

    assertThat(get.plainGetKey()).contains("a&b");
    assertThat(get.asConsistent().route()).isEqualTo("/kms/data?key=a%26b&consistent=true");
  }

  @Test
  void configSourceTakesItsChoiceFromItsSetting() {
    assertThat(configured("False").get()).isInstanceOf(CapsuleKms.class);
    assertThatThrownBy(configured("true")::get).hasMessageContaining("consistent reads");
    assertThatIllegalStateException()
        .isThrownBy(configured("no")::get)
        .withMessageContaining("NOVA_KMS_CLIENT_CONFIG_CONSISTENT");
  }

  private static ConfiguredCluster configured(String choice) {
    Map<String, String> settings =
        Map.of("nova-kms.client.via", "capsule", "nova-kms.client.config-consistent", choice);
    return new ConfiguredCluster(new ClientSettings(settings::get));
  }

  private NovaKms chosen(Boolean choice) {
    return choice == null ? kms : kms.consistent(choice);
  }

  private static ObjectNode response() {
    ObjectNode response = Json.object().put("status", 200).put("key", KEY).put("value", "dg==");
    response.put("updated_at_ms", 1).putArray("keys");
    return response;
  }
}
