package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import io.novakms.dev.NodeOnAnvil;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.FreePorts;
import io.novakms.registry.ScriptedProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Steps that the command refuses because they could mislead, or lose a running cluster's writes.
 */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class RunningNodeRefusalsIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final TestShell shell = new TestShell();
  @TempDir private Path home;
  private ScriptedProvider provider;
  private final List<NodeOnAnvil> nodes = new ArrayList<>();

  @BeforeEach
  void start(Anvil anvil) throws IOException, InterruptedException {
    DevChain chain = DevChain.deploy(anvil.url());
    provider = ScriptedProvider.inFrontOf(anvil.url());
    // A cluster of one has no grace period.
    for (String name : List.of("node-1", "node-2")) {
      nodes.add(new NodeOnAnvil(chain, home.resolve(name), this::configure));
    }
    nodes.getFirst().clusterSettings().forEach(shell::with);
    shell.with("NODE_URL", provider.url()).with("HOME", home);
    shell.with(
        "NOVA_KMS_KEY_FILE", Files.writeString(home.resolve("key"), DevChain.OWNER_PRIVATE_KEY));
    shell.run("cluster", "status", "--wait").ok();
  }

  @AfterEach
  void stop() {
    nodes.forEach(NodeOnAnvil::close);
    provider.close();
  }

  @Test
  void listThatMayLackKeysIsShownOnlyOnRequest() {
    Path keys = home.resolve("app");
    shell.with("NOVA_KMS_APP_KEYS", keys).run("init-app", keys).ok();
    shell.run("registry", "enroll", "v1", "--new-app", "--yes").ok();
    shell.run("registry", "register", "--app", 2, "--identity", keys, "--yes").ok();
    await().atMost(PATIENCE).untilAsserted(() -> shell.piping("v").run("kv", "put", "kept").ok());

    // Only a node that knows the instance serves it without the chain.
    await().atMost(PATIENCE).untilAsserted(() -> shell.run("kv", "list").ok());
    provider.reply(503, "");
    Result refused =
        await()
            .atMost(PATIENCE)
            .until(() -> shell.run("kv", "list"), result -> result.err().contains("is complete"));

    assertThat(refused.status()).isEqualTo(ExitCode.UNAVAILABLE.number());
    assertThat(refused.out()).isEmpty();
    assertThat(shell.run("kv", "list", "--no-consistent", "--json").ok().out())
        .contains("\"complete\":false");
  }

  @Test
  void severalNodesJoinAtOnceOnlyOnRequest() throws IOException {
    Path a = identity("a");
    Path b = identity("b");

    Result refused = shell.run("registry", "register", "--identity", a, b, "--yes");

    assertThat(refused.err()).contains("one node at a time", "--force", "Nothing was sent");
    shell.run("registry", "register", "--identity", a, b, "--yes", "--force").ok();
  }

  private Path identity(String name) throws IOException {
    shell.run("init-app", home.resolve(name)).ok();
    Path file = home.resolve(name).resolve("identity.json");
    String url = "{\"url\": \"https://127.0.0.1:" + FreePorts.next() + "\",";
    return Files.writeString(file, Files.readString(file).replace("{", url));
  }

  private void configure(Map<String, String> settings) {
    settings.put("NODE_URL", provider.url().toString());
    settings.put("KMS_WRITE_CONCERN", "local");
    settings.put("KMS_GATE_LEASE_SECONDS", "6");
    settings.put("KMS_CHAIN_GRACE_SECONDS", "600");
    settings.put("PEER_CACHE_TTL_SECONDS", "1");
    settings.put("PUBLIC_RATE_LIMIT_PER_MINUTE", "100000");
  }
}
