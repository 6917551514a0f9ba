package io.novakms.cluster;

import static io.novakms.devnet.ServerKind.PAYARA_MICRO;
import static io.novakms.devnet.ServerKind.PAYARA_SERVER;
import static io.novakms.devnet.ServerKind.WILDFLY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.AdminConsole;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetApp;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodePlan;
import io.novakms.devnet.ServerKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Directories from {@code nova-kms init} on Payara Micro, WildFly and Payara Server. */
@Tag("long")
class ThreeServersIT {
  private static final Map<String, String> PATIENT = Map.of("KMS_GATE_LEASE_SECONDS", "60");

  @Test
  void oneClusterHasANodeOnEachServer() throws Exception {
    Map<String, ServerKind> servers =
        Map.of("micro", PAYARA_MICRO, "wildfly", WILDFLY, "payara", PAYARA_SERVER);
    try (Devnet devnet = Clusters.start(ThreeServersIT.class, PATIENT)) {
      DevnetApp app = devnet.addApp("shop");
      List<DevnetNode> nodes =
          devnet.addNodes(
              servers.keySet().stream().sorted().map(NodePlan::named).toList(), servers);
      Clusters.awaitServing(nodes);
      List<AppClient> clients = Clusters.clients(devnet, app);

      for (int i = 0; i < nodes.size(); i++) {
        clients.get(i).put(nodes.get(i).name(), nodes.get(i).name().getBytes(UTF_8), 0);
      }

      byte[] key = clients.get(0).derive("database", "", 32);
      for (AppClient client : clients) {
        assertThat(client.derive("database", "", 32)).isEqualTo(key);
        servers.keySet().forEach(name -> assertThat(read(client, name)).isEqualTo(name));
      }
      for (DevnetNode node : nodes.subList(1, 3)) {
        AdminConsole console = node.adminConsole().orElseThrow();
        String path = servers.get(node.name()) == WILDFLY ? "/management" : "/management/domain";
        assertThat(loginStatus(console, path, console.password())).as(node.name()).isEqualTo("200");
        assertThat(loginStatus(console, path, "")).as(node.name()).isEqualTo("401");
      }
    }
  }

  /** The node has no peer, so only its directory can supply the secret and the values. */
  @Test
  void directoryKeepsItsWalletSecretAndDataOnEachServer() {
    try (Devnet devnet = Clusters.start(ThreeServersIT.class, PATIENT)) {
      DevnetApp app = devnet.addApp("shop");
      DevnetNode node =
          devnet.addNodes(List.of(NodePlan.named("moving")), Map.of("moving", PAYARA_MICRO)).get(0);
      Clusters.awaitServing(node);
      // The client accepts only responses that the registered wallet has signed.
      AppClient client = Clusters.clients(devnet, app).get(0);
      byte[] key = client.derive("database", "", 32);
      List<String> written = new ArrayList<>();

      for (ServerKind next : List.of(WILDFLY, PAYARA_SERVER, PAYARA_MICRO)) {
        String name = "before-" + next;
        client.put(name, name.getBytes(UTF_8), 0);
        written.add(name);
        node.moveTo(next);
        devnet.startAgain(node);
        Clusters.awaitServing(node);

        assertThat(client.derive("database", "", 32)).isEqualTo(key);
        written.forEach(earlier -> assertThat(read(client, earlier)).isEqualTo(earlier));
      }
    }
  }

  private static String read(AppClient client, String key) {
    return new String(client.get(key).orElseThrow().bytes(), UTF_8);
  }

  /** Returns the HTTP status of the interface that the console's pages call. */
  private static String loginStatus(AdminConsole console, String path, String password)
      throws IOException {
    String login = console.user() + ":" + password;
    Process curl =
        new ProcessBuilder(
                "curl",
                "-s",
                "-m",
                "300",
                "--anyauth",
                "-u",
                login,
                "-o",
                "/dev/null",
                "-w",
                "%{http_code}",
                console.url() + path)
            .start();
    return new String(curl.getInputStream().readAllBytes(), UTF_8);
  }
}
