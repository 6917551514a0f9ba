package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.peer.PeerDetails;
import io.novakms.store.TestStores;
import io.novakms.testing.RawHttp;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What the routes that are for everyone tell. */
class PublicRoutesTest extends ServedNode {
  private static final int NONCES_PER_MINUTE = 5;

  PublicRoutesTest() {
    super(
        Map.of(
            "NONCE_RATE_LIMIT_PER_MINUTE",
            Integer.toString(NONCES_PER_MINUTE),
            "KMS_TRUSTED_PROXIES",
            "127.0.0.1"));
  }

  @Test
  void overviewNamesEveryRouteAndTheHeaders() {
    JsonNode overview = get("/");

    assertThat(overview.path("service").stringValue(null)).isEqualTo("nova-kms");
    assertThat(overview.path("version").stringValue(null)).matches("[0-9]+\\.[0-9]+.*");
    assertThat(overview.path("endpoints").findValuesAsString("path"))
        .contains("/", "/health", "/status", "/nonce", "/nodes", "/sync");
    assertThat(overview.path("auth_headers").path("peer").toString())
        .isEqualTo("[\"x-kms-signature\",\"x-kms-nonce\",\"x-kms-timestamp\",\"x-kms-wallet\"]");
    assertThat(overview.path("auth_headers").path("app").toString())
        .isEqualTo("[\"x-app-signature\",\"x-app-nonce\",\"x-app-timestamp\",\"x-app-wallet\"]");
  }

  @Test
  void healthFollowsTheGate() {
    assertRefused(http.send("GET", "/health"), 503, "service_unavailable", "starting");

    node.heart.open();
    assertThat(get("/health").path("status").stringValue(null)).isEqualTo("UP");

    time.advance(node.config.tick().lease());
    assertRefused(http.send("GET", "/health"), 503, "service_unavailable", "lease_expired");
  }

  @Test
  void healthIsDownOnAServerThatLacksAMethod() {
    node.heart.open();
    assertThat(get("/health").path("status").stringValue(null)).isEqualTo("UP");

    server.support().reportMissing("Request.getExchange");

    assertRefused(http.send("GET", "/health"), 503, "service_unavailable");
  }

  @Test
  void healthAndStatusTellOfANodeThatLeavesWritesToOthers(@TempDir Path directory) {
    serve(Map.of("KMS_DATA_DIR", directory.toString()));
    joinPeer();
    node.heart.open();
    assertThat(get("/health").path("status").stringValue(null)).isEqualTo("UP");

    node.peersSay("{\"node\": {\"takes_writes\": true}}");

    assertRefused(http.send("GET", "/health"), 503, "service_unavailable");
    assertThat(get("/status").at("/node/service_available").booleanValue(false)).isTrue();
    assertThat(get("/status").at("/node/takes_writes").booleanValue(false)).isFalse();
  }

  @Test
  void statusBeforeTheFirstTickTellsWhatIsKnown() {
    JsonNode status = get("/status");

    JsonNode self = status.path("node");
    assertThat(self.path("tee_wallet").stringValue(null)).isEqualTo(node.tee.wallet().address());
    assertThat(self.path("tee_pubkey").stringValue(null)).isEqualTo(node.tee.publicKey().hex());
    assertThat(self.path("service_available").booleanValue(false)).isFalse();
    assertThat(self.path("reason").stringValue(null)).isEqualTo("starting");
    assertThat(self.path("is_operator").booleanValue(false)).isFalse();
    assertThat(self.path("node_url").isNull()).isTrue();
    assertThat(self.path("lease_left_ms").isNull()).isTrue();
    assertThat(status.path("cluster").path("total_instances").intValue()).isZero();
    assertThat(status.path("chain").path("block").isNull()).isTrue();
    assertThat(status.path("last_tick").isNull()).isTrue();
  }

  @Test
  void statusOfAServingNodeHasEveryFieldOfTheProtocol() {
    joinPeer();
    node.heart.open();
    time.advance(Duration.ofSeconds(2));
    JsonNode status = get("/status");

    JsonNode self = status.path("node");
    assertThat(self.path("node_url").stringValue(null)).isEqualTo(TestNode.URL);
    assertThat(self.path("is_operator").booleanValue(false)).isTrue();
    assertThat(self.path("service_available").booleanValue(false)).isTrue();
    assertThat(self.path("takes_writes").booleanValue(false)).isTrue();
    assertThat(self.path("reason").isNull()).isTrue();
    assertThat(self.path("master_secret").toString())
        .startsWith("{\"state\":\"seeded\",\"synced_from\":null,\"synced_from_wallet\":null");
    assertThat(self.path("master_secret_initialized").booleanValue(false)).isTrue();
    assertThat(self.path("lease_left_ms").longValue())
        .isEqualTo(node.config.tick().lease().minusSeconds(2).toMillis());
    assertThat(self.path("protocol").isArray()).isTrue();
    assertThat(self.path("boot_epoch").stringValue(null))
        .isEqualTo(node.store.feed().epoch().toString());
    JsonNode cluster = status.path("cluster");
    assertThat(cluster.path("kms_app_id").isIntegralNumber()).isTrue();
    assertThat(cluster.path("kms_app_id").intValue()).isEqualTo(1);
    assertThat(cluster.path("registry_address").stringValue(null))
        .isEqualTo(node.config.chain().kmsRegistry().address());
    assertThat(cluster.path("app_registry_address").stringValue(null))
        .isEqualTo(node.config.chain().appRegistry().address());
    assertThat(cluster.path("total_instances").intValue()).isEqualTo(2);
    assertThat(status.path("chain").path("block").longValue()).isEqualTo(42);
    assertThat(status.path("chain").path("age_ms").longValue()).isEqualTo(2000);
    assertThat(status.path("data_store").toString())
        .isEqualTo("{\"namespaces\":0,\"total_keys\":0,\"total_bytes\":0}");
  }

  @Test
  void storeIsToldAsItIsKeptUpWithSoThatWhoAsksHoldsUpNoWrite() {
    TestStores.put(node.store, AppId.of(5), "stays", new byte[5], 0);
    TestStores.put(node.store, AppId.of(5), "expires", new byte[3], 1);
    TestStores.put(node.store, AppId.of(6), "expires", new byte[3], 1);
    time.advance(Duration.ofSeconds(1));
    // To leave out what expired since the last tick, the node would have to look for it.
    assertThat(get("/status").path("data_store").toString())
        .isEqualTo("{\"namespaces\":2,\"total_keys\":3,\"total_bytes\":930}");
    assertThat(get("/console/state").at("/data_store/keys").intValue()).isEqualTo(3);

    node.store.collect();
    assertThat(get("/status").path("data_store").toString())
        .isEqualTo("{\"namespaces\":2,\"total_keys\":1,\"total_bytes\":930}");
    assertThat(get("/console/state").at("/data_store/keys").intValue()).isEqualTo(1);

    time.advance(node.config.store().tombstoneRetention());
    node.store.collect();
    assertThat(get("/status").path("data_store").toString())
        .isEqualTo("{\"namespaces\":1,\"total_keys\":1,\"total_bytes\":310}");
    assertThat(get("/console/state").at("/data_store/namespaces").intValue()).isEqualTo(1);
  }

  @Test
  void statusOfAHugeClusterListsNoMemberAndIsAsDescribed() {
    joinSilentMembers(PeerDetails.MAX_SEEN);
    assertThat(get("/status").at("/cluster/peers_seen").isArray()).isTrue();

    joinSilentMembers(PeerDetails.MAX_SEEN + 1);
    assertThat(get("/status").at("/cluster/total_instances").intValue()).isEqualTo(258);
    assertThat(get("/status").at("/cluster/peers_seen").isNull()).isTrue();
  }

  @Test
  void statusTellsWhyTheNodeDoesNotServeAndWhatItsLastTickDid() {
    node.heart.close();
    JsonNode status = get("/status");

    assertThat(status.path("node").path("reason").stringValue(null)).isEqualTo("not_registered");
    assertThat(status.path("node").path("reason_detail").stringValue(null))
        .isEqualTo("the test says so");
    assertThat(status.path("node").path("since").stringValue(null))
        .isEqualTo(time.instant().toString());
    assertThat(status.path("last_tick").toString())
        .isEqualTo(
            "{\"number\":1,\"started_at\":\"2026-01-01T00:00:00Z\",\"duration_ms\":12,"
                + "\"chain_round_trips\":1,\"steps\":[{\"step\":\"discover\","
                + "\"outcome\":\"stopped\",\"duration_ms\":7,\"detail\":\"scripted\"}]}");
  }

  @Test
  void noRouteTellsTheSecret() {
    joinPeer();
    node.heart.open();
    String secret = "07".repeat(32);

    assertThat(Stream.of("/", "/status", "/nodes", "/health"))
        .allSatisfy(path -> assertThat(http.send("GET", path).body()).doesNotContain(secret));
  }

  @Test
  void nodesListsThisNodeAndItsPeersWithoutWaitingForAProbe() {
    TestCaller peer = joinPeer();
    JsonNode nodes = get("/nodes");

    assertThat(nodes.path("count").intValue()).isEqualTo(2);
    JsonNode self = nodes.path("operators").get(0);
    assertThat(self.path("operator").stringValue(null)).isEqualTo(node.tee.wallet().address());
    JsonNode other = nodes.path("operators").get(1);
    assertThat(other.path("operator").stringValue(null)).isEqualTo(peer.wallet().address());
    assertThat(other.path("instance").propertyNames())
        .containsExactly(
            "instance_id",
            "app_id",
            "version_id",
            "operator",
            "instance_url",
            "tee_wallet",
            "zk_verified",
            "instance_status",
            "registered_at");
    assertThat(other.path("instance").path("instance_status").toString())
        .isEqualTo("{\"value\":0,\"name\":\"ACTIVE\"}");
    assertThat(other.path("instance").path("app_id").isIntegralNumber()).isTrue();
    assertThat(other.path("connection").toString())
        .isEqualTo(
            "{\"in_peer_cache\":true,\"cached_status\":\"ACTIVE\",\"status_endpoint_reachable\":null,"
                + "\"status_endpoint_http_code\":null,\"status_probe_ms\":null,"
                + "\"status_checked_at_ms\":null,\"kind\":\"unknown\",\"protocol_number\":null}");
  }

  @Test
  void noncesAreFreshWhetherOrNotTheGateIsOpen() {
    Set<String> nonces = new HashSet<>();
    for (int i = 0; i < NONCES_PER_MINUTE; i++) {
      String nonce = get("/nonce").path("nonce").stringValue(null);
      assertThat(Base64.getDecoder().decode(nonce)).hasSize(16);
      nonces.add(nonce);
    }
    assertThat(nonces).hasSize(NONCES_PER_MINUTE);
  }

  @Test
  void tooManyNoncesOfOneClientAreRefusedUntilItHasWaited() {
    RawHttp client = http.with("X-Forwarded-For: 192.0.2.1");
    for (int i = 0; i < NONCES_PER_MINUTE; i++) {
      assertOk(client.send("GET", "/nonce"));
    }
    Answer refused = client.send("GET", "/nonce");

    assertRefused(refused, 429, "rate_limited");
    int seconds = Integer.parseInt(refused.header("Retry-After"));
    assertThat(seconds).isBetween(1, 60);
    assertOk(http.send("GET", "/nonce", "X-Forwarded-For: 192.0.2.7"));
    time.advance(Duration.ofSeconds(seconds));
    assertOk(client.send("GET", "/nonce"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/status", "/nodes", "/console/state"})
  void clientThatLooksTooOftenHasToWait(String path) {
    serve(Map.of("PUBLIC_RATE_LIMIT_PER_MINUTE", "2"));

    assertOk(http.send("GET", path));
    assertOk(http.send("GET", path));
    Answer refused = http.send("GET", path);

    assertRefused(refused, 429, "rate_limited");
    assertThat(refused.header("Retry-After")).isNotBlank();
  }
}
