package io.novakms.http;

import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.tee.Tee;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code POST /apps/{app}/secrets/batch}. */
class SecretBatchRouteTest extends PersonRequests {
  private static final String SET = "/apps/49/secrets/set";
  private static final String BATCH = "/apps/49/secrets/batch";
  private static final String ADMINS = "nova-kms/admins";

  private final Tee owner = person();
  private final Tee other = person();

  SecretBatchRouteTest() {
    super(Map.of());
  }

  @BeforeEach
  void registerOwners() {
    node.world.owners.putAll(Map.of(APP, owner.wallet(), AppId.of(50), other.wallet()));
  }

  @Test
  void eachSecretOfABatchHasItsOwnResultAndEvent() {
    send(owner, SET, secret("taken"));
    ObjectNode batch =
        batch(
            secret("taken").put("if_absent", true),
            underPolicy("guarded"),
            secret("plain").put("key", ADMINS));

    JsonNode results = open(owner, send(owner, BATCH, batch)).get("results");

    assertThat(results).map(result -> result.path("status").asInt()).containsExactly(409, 200, 200);
    assertThat(results)
        .map(result -> result.has("policy_hash"))
        .containsExactly(false, true, false);
    assertEvent("secret.set", "ok", owner);
    assertThat(audit.last().path("key").asString()).isEqualTo("nova-kms/secrets/plain");
    assertThat(storedKeys()).hasSize(3).doesNotContain(ADMINS);
  }

  @Test
  void malformedBatchStoresNothing() {
    ObjectNode[] tooMany =
        IntStream.range(0, 101).mapToObj(i -> secret("s" + i)).toArray(ObjectNode[]::new);

    assertThat(
            List.of(
                object(),
                batch(),
                batch(tooMany),
                batch(secret("a"), secret("a")),
                batch(secret("a"), secret("../admins"))))
        .allSatisfy(batch -> assertThat(send(owner, BATCH, batch).status()).isEqualTo(400));
    assertThat(storedKeys()).isEmpty();
  }

  @Test
  void batchOfAnotherAppsOwnerIsRefused() {
    assertRefusedAndAudited(send(other, BATCH, batch(secret("a"))), "batch");
  }

  @Test
  void tenSecretsOfABatchCountAsOneRequest() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", "8"));
    registerOwners();
    ObjectNode sixty =
        batch(IntStream.range(0, 60).mapToObj(i -> secret("s" + i)).toArray(ObjectNode[]::new));

    assertThat(Stream.of(sixty, sixty).map(batch -> send(owner, BATCH, batch).status()))
        .containsExactly(200, 429);
  }

  private static ObjectNode batch(ObjectNode... secrets) {
    ObjectNode batch = object();
    batch.putArray("secrets").addAll(List.of(secrets));
    return batch;
  }
}
