package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.PolicyDenied;
import io.novakms.client.NovaKmsException.Refused;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A pinned client uses only certified nodes, and an enclave proves its image when a node asks. */
class TrustIT {
  private static final String SETTING = "NOVA_KMS_CLIENT_CLUSTER_KEY";
  private static final String OTHER = "0x" + "11".repeat(20);

  private static DevNode node;
  private static String endorsement;
  private static String clusterKey;

  @BeforeAll
  static void start() throws IOException {
    node = new DevNode("--apps", "3", "--generations", "2");
    URI route = URI.create(node.description().path("url").asString() + ClusterKeyPin.ROUTE);
    try (InputStream response = route.toURL().openStream()) {
      endorsement = new String(response.readAllBytes(), StandardCharsets.UTF_8);
    }
    clusterKey = Json.object(endorsement).get("signer").asString();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void settingPinsTheCluster() {
    assertThat(node.client(Map.of(SETTING, clusterKey)).derive("p"))
        .isEqualTo(node.direct().derive("p"));
    assertThatThrownBy(
            () ->
                node.client(Map.of(SETTING, OTHER, "NOVA_KMS_CLIENT_OLDER_NODES", "true"))
                    .derive("p"))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("not_certified");
  }

  @Test
  void developmentNodesEnvironmentPinsItsCluster() {
    String variable = "NOVA_KMS_DEV_CLUSTER_KEY";

    assertThat(node.environment()).containsEntry(variable, clusterKey);
    assertThatThrownBy(() -> node.client(Map.of(variable, OTHER)).derive("p"))
        .hasMessageContaining("not_certified");
    assertThatThrownBy(() -> node.client(Map.of(variable, ""))).hasMessageContaining(SETTING);
  }

  @Test
  void pinnedAppStartsFromItsFallbackWhileTheProviderIsDown() {
    String urls = "\"http://127.0.0.1:1, " + node.description().path("url").asString() + "/\"\r";
    NovaKms kms =
        node.client(
            Map.of(
                SETTING,
                clusterKey,
                "NOVA_KMS_CLIENT_RPC_URL",
                "http://127.0.0.1:1",
                "NOVA_KMS_CLIENT_FALLBACK_NODES",
                urls));

    assertThat(kms.derive("p")).isEqualTo(node.direct().derive("p"));
  }

  @Test
  void pinThatCannotBeHonouredIsAnError() {
    assertThatThrownBy(
            () -> node.client(Map.of(SETTING, clusterKey, "NOVA_KMS_CLIENT_VIA", "capsule")))
        .hasMessageContainingAll(SETTING, "VIA=nodes");
    assertThatThrownBy(() -> node.client(Map.of(SETTING, "0x12"))).hasMessageContaining(SETTING);
  }

  @Test
  void nodeThatCopiesCertificatesGetsNoRequest() throws IOException {
    Set<String> routes = ConcurrentHashMap.newKeySet();
    LocalServer server =
        LocalServer.answering(
            exchange -> {
              routes.add(exchange.getRequestURI().getPath());
              return endorsement;
            });
    URI url = server.url();
    JsonNode genuine = node.description().at("/nodes/0");
    InstanceKeys own = TestKeys.random();
    Nodes copies =
        Nodes.listed(
            new Node(url, own.wallet(), genuine.get("teePubkey").asString()),
            new Node(url, genuine.get("wallet").asString(), own.teePubkey()));
    try {
      NovaKms kms = NovaKms.nodes(copies.pinnedTo(clusterKey).withOlderOnes(), own);

      assertThatThrownBy(() -> kms.put("k", new byte[1])).isInstanceOf(Refused.class);
      assertThat(routes).containsExactly(ClusterKeyPin.ROUTE);
    } finally {
      server.close();
    }
  }

  @Test
  void onlyKeysInTheListedImageGetAnAttestedKey() {
    Policy listed = attested(node.description().at("/apps/0/attested_measurement").asString());
    NovaKms inside = node.client(Map.of());

    assertThatThrownBy(() -> node.direct().derive("p", "", 32, listed))
        .isExactlyInstanceOf(Refused.class)
        .hasMessageContaining("in an enclave");
    assertThat(inside.derive("p", "", 32, listed)).isNotEqualTo(inside.derive("p"));
    assertThatThrownBy(() -> inside.derive("p", "", 32, attested("0x" + "11".repeat(32))))
        .isInstanceOf(PolicyDenied.class);
  }

  @Test
  void listedImageReadsASecretThatTheCommandStoredForIt(@TempDir Path directory)
      throws IOException, InterruptedException {
    JsonNode app = node.description().at("/apps/2");
    Policy listed = attested(app.get("attested_measurement").asString());
    Files.writeString(directory.resolve("policy.json"), listed.json().toString());
    Files.writeString(directory.resolve(".env"), "API_KEY=sk-1\n");
    List<String> command = DevNode.command("secret", "import", ".env", "--policy", "policy.json");
    command.addAll(List.of("--app", app.get("app_id").asString()));

    Programs.run(directory, node.environment(), command);

    assertThat(insideOf(app).secret("API_KEY", listed).text()).isEqualTo("sk-1");
    assertThat(insideOf(app).get("nova-kms/secrets/API_KEY").orElseThrow().text())
        .doesNotContain("sk-1");
  }

  @Test
  void batchIsAttestedToo() {
    JsonNode app = node.description().at("/apps/1");
    NovaKms kms = insideOf(app);
    Policy listed = attested(app.get("attested_measurement").asString());
    var derive = Operation.derive("p", "", 32, listed);

    Results results = kms.batch(List.of(Operation.put("k", new byte[1]), derive));

    assertThat(results.get(derive)).isEqualTo(kms.derive("p", "", 32, listed));
  }

  private static NovaKms insideOf(JsonNode app) {
    Map<String, String> settings = new HashMap<>();
    app.get("env")
        .propertyNames()
        .forEach(name -> settings.put(name, app.get("env").get(name).asString()));
    return node.client(settings);
  }

  private static Policy attested(String measurement) {
    return Policy.parse(
        "{\"policy\": 1, \"callers\": {\"attested\": {\"measurements\": [\""
            + measurement
            + "\"]}}}");
  }
}
