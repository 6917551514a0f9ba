package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.tool.ClusterSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Follows the guide's page on an app outside an enclave, with a real node on a real EVM. */
@Tag("long")
@ExtendWith(AnvilExtension.class)
class AppInProductionIT {
  private static final String NAME = "app-in-production";

  /** With {@code -Dkms.python}, the Python client derives a key with the page's settings. */
  private static final String CLIENT =
      """
      ```sh
      [ -z "$PYTHON" ] || "$PYTHON" -c 'from nova_kms import NovaKms
      print("client:", NovaKms.configured().derive("database").hex())'
      ```
      """;

  @Test
  void appKeepsItsKeyThroughANewVersionAndALeakAndTheLeakedWalletIsRefused(
      Anvil anvil, @TempDir Path directory) throws Exception {
    DevChain chain = DevChain.deploy(anvil.url());
    Path settings =
        Files.writeString(
            directory.resolve("cluster.env"),
            ClusterSettings.text(
                List.of(anvil.url()),
                chain.appRegistry().address(),
                chain.kmsRegistry().address(),
                Optional.of(chain.kmsAppId())));
    String python = System.getProperty("kms.python", "");
    try (ClusterOnAnvil cluster = new ClusterOnAnvil(chain, directory)) {
      ClusterOnAnvil.Node node = cluster.add();
      node.start(Map.of("MASTER_SECRET_HEX", "5a".repeat(32), "REGISTRY_CACHE_TTL_SECONDS", "1"))
          .awaitGate("open");

      String printed =
          GuideCommands.run(
              NAME,
              "```sh\ncp \"$NOVA_KMS_SETTINGS\" .\n```\n"
                  + GuideCommands.replaced(
                      GuideCommands.pages(NAME), "https://localhost:9441", node.url().toString())
                  + GuideCommands.block("leaked=$(wallet_of shop-a)")
                  + GuideCommands.section("leaked-app-key", "## 1. Remove the instance")
                  + GuideCommands.block("nova-kms derive database --app-keys shop-c")
                  + CLIENT,
              "NOVA_KMS_SETTINGS=" + settings,
              "NOVA_KMS_KEY_FILE=" + cluster.ownerKey(),
              "PYTHON=" + python);

      String key = derive(cluster, "shop-b").ok().out().strip();
      assertThat(printed.lines().filter(key::equals)).as(printed).hasSize(2);
      assertThat(printed).containsSubsequence("1 REVOKED", "STOPPED", "2 ENROLLED", "ACTIVE");
      assertThat(printed).containsPattern("end the membership of instance \\d+\n");
      assertThat(printed.contains("client: " + key)).isEqualTo(!python.isEmpty());
      await()
          .atMost(ClusterOnAnvil.PATIENCE)
          .untilAsserted(() -> assertThat(derive(cluster, "shop-a").err()).contains("not ACTIVE"));
    }
  }

  private static Result derive(ClusterOnAnvil cluster, String instance) {
    Path keys = Path.of("target", "clusters", NAME, "empty", instance);
    return cluster.shell().run("derive", "database", "--app-keys", keys);
  }
}
