package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.devnet.DevChain;
import io.novakms.model.AppId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The {@code nova-kms} command against each server: its JMX connector and its signed routes. */
interface CommandContract extends NodeContract {
  @Test
  default void commandShowsTheNodeAndItsRefusalsOverJmx() {
    var jmx = node().server().jmx().orElseThrow();
    TestShell shell =
        new TestShell()
            .with("KMS_JMX_PASSWORD", jmx.operator().password())
            .with("WILDFLY_HOME", System.getProperty("wildfly.home"));
    String user = jmx.operator().user();

    TestShell.Result status = shell.run("node", "status", "--jmx", jmx.url(), "--user", user);
    TestShell.Result refused =
        shell.run("node", "drain", "--seconds", 1_000, "--jmx", jmx.url(), "--user", user);

    assertThat(status.ok().out()).contains(node().wallet().address());
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.err()).contains("seconds must be from 0 to 300");
  }

  @Test
  default void ownerSetsASecretForAnAppThatHasNoInstance() throws IOException {
    DevChain chain = node().chain();
    AppId app = chain.registerApp("agent", Optional.empty(), Optional.empty());
    Path key =
        Files.writeString(node().directory().resolve("owner.key"), DevChain.OWNER_PRIVATE_KEY);
    TestShell owner =
        new TestShell()
            .with("NODE_URL", chain.rpc().url())
            .with("NOVA_APP_REGISTRY_ADDRESS", chain.appRegistry().address())
            .with("KMS_REGISTRY_ADDRESS", chain.kmsRegistry().address())
            .with("KMS_APP_ID", chain.kmsAppId())
            .with("KMS_CA_FILE", node().authority().file())
            .with("NOVA_KMS_KEY_FILE", key);

    owner.piping("sk-example").run("secret", "set", "api.key", "--app", app).ok();

    JsonNode list = owner.run("secret", "list", "--app", app, "--json").ok().json();
    assertThat(list.findValuesAsString("name")).containsExactly("api.key");
  }
}
