package io.novakms.devnet;

import static io.novakms.devnet.EnclaveCluster.eventually;
import static io.novakms.devnet.HostedProviders.HOSTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.cluster.Release;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.EnclaveCluster.Image;
import io.novakms.registry.ScriptedProvider;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A node and apps in emulated enclaves whose light client never works. They read the chain from
 * HTTPS providers, through the egress proxy.
 */
@Tag("ci")
class EnclaveProvidersIT {
  private static final Path DIRECTORY = Path.of("target", "clusters", "providers").toAbsolutePath();

  @AutoClose private static EnclaveCluster cluster;
  private static DevnetNode node;
  private static DevnetApp app;
  private static String key;

  @BeforeAll
  static void startNode() {
    cluster = new EnclaveCluster(DIRECTORY);
    cluster.providers().stallLightClient();
    app = cluster.devnet().addApp("shop");
    Image image =
        new Image(
            Release.present(),
            EnclaveImage.named("node"),
            Map.of("NODE_URL", HostedProviders.NODE_URL));
    node = cluster.start(image, List.of(cluster.plan("node", image))).get(0);
    eventually(() -> key = derive(app));
  }

  @Test
  void newInstanceIsServedAfterOneProviderHasStopped() {
    cluster.providers().stop(HOSTS.get(0));
    try {
      DevnetApp instance = cluster.devnet().addInstance(app.id());

      eventually(() -> assertThat(derive(instance)).isEqualTo(key));
    } finally {
      restore(HOSTS.subList(0, 1));
    }
  }

  @Test
  void nodeSendsNothingToServersThatTheHostPutsInTheProvidersPlace() {
    CertificateAuthority unknown = CertificateAuthority.create(DIRECTORY.resolve("unknown.pem"));
    List<ScriptedProvider> substitutes =
        List.of(
            cluster.providers().start(HOSTS.get(0), unknown.servingContext(HOSTS)),
            cluster
                .providers()
                .start(HOSTS.get(1), cluster.host().authority().servingContext(List.of("h.test"))));
    try {
      eventually(
          () ->
              assertThat(node.status().map(Object::toString).orElse(""))
                  .containsPattern(HOSTS.get(0) + "[^;\"]*certificate")
                  .containsPattern(HOSTS.get(1) + "[^;\"]*certificate"));

      assertThatThrownBy(() -> derive(cluster.devnet().addInstance(app.id())))
          .isInstanceOfSatisfying(
              AppCallException.class, refusal -> assertThat(refusal.status()).isEqualTo(503));
      assertThat(substitutes).allMatch(server -> server.requests() == 0);
    } finally {
      restore(HOSTS.subList(0, 2));
    }
  }

  @ParameterizedTest
  @EnumSource
  void appFindsTheNodesAtAnHttpsProvider(AppInEnclave client) throws Exception {
    assertThat(run(client, Map.of("NOVA_KMS_CLIENT_RPC_URL", "https://" + HOSTS.get(0))))
        .endsWith(key);
  }

  @ParameterizedTest
  @EnumSource
  void appWhoseProviderIsGoneStartsWithItsFallbackNodes(AppInEnclave client) throws Exception {
    Map<String, String> settings =
        Map.of(
            "NOVA_KMS_CLIENT_RPC_URL",
            "https://gone.test",
            "NOVA_KMS_CLIENT_FALLBACK_NODES",
            node.process().registeredUrl().toString());

    assertThat(run(client, settings)).endsWith(key);
  }

  /** Runs a new instance with the manual's settings, as after a restart of its enclave. */
  private static String run(AppInEnclave client, Map<String, String> sources) throws Exception {
    DevChain chain = cluster.devnet().chain();
    String pin =
        new NodeProbe(cluster.host().authority())
            .json(node.url(), "/.well-known/cluster-key")
            .orElseThrow()
            .path("signer")
            .asString();
    Map<String, String> settings = new HashMap<>(sources);
    settings.put("NOVA_KMS_CLIENT_VIA", "nodes");
    settings.put("NOVA_KMS_CLIENT_REGISTRY", chain.appRegistry().address().address());
    settings.put("NOVA_KMS_CLIENT_KMS_APP_ID", chain.kmsAppId().toString());
    settings.put("NOVA_KMS_CLIENT_CLUSTER_KEY", pin);
    DevnetApp instance = cluster.devnet().addInstance(app.id());
    return client.run(cluster.host(), DIRECTORY.resolve("app"), instance, settings);
  }

  /** Starts genuine providers, and waits until the node reads the chain from them again. */
  private static void restore(List<String> hosts) {
    List<ScriptedProvider> restored = hosts.stream().map(cluster.providers()::start).toList();
    eventually(() -> assertThat(restored).allMatch(provider -> provider.requests() > 0));
    long block = cluster.devnet().chain().blockNumber();
    eventually(
        () -> assertThat(node.look()).matches(view -> view.isServing() && view.block() > block));
  }

  private static String derive(DevnetApp instance) {
    return HexFormat.of().formatHex(cluster.client(instance, node).derive("wallet", "", 32));
  }
}
