package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.GrantRefused;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Holders at a real node. None has a pin but its grant's. */
class RealGrantsIT implements GrantContract {
  private static DevNode node;
  private static NovaKms app;

  @BeforeAll
  static void start() throws Exception {
    node = new DevNode("--generations", "2", "--set", "NONCE_RATE_LIMIT_PER_MINUTE=1000");
    app = node.direct();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Override
  public NovaKms app() {
    return app;
  }

  @Override
  public NovaKms holding(Grant grant) {
    Map<String, String> settings = node.environment();
    Nodes nodes =
        Nodes.registered(
            URI.create(settings.get("NOVA_KMS_CLIENT_RPC_URL")),
            settings.get("NOVA_KMS_CLIENT_REGISTRY"),
            new BigInteger(settings.get("NOVA_KMS_CLIENT_KMS_APP_ID")));
    return NovaKms.nodes(nodes.withGrant(() -> grant), KEYS);
  }

  @Test
  void configuredClientTakesItsGrantFromCode() {
    Grant grant = app.issueGrant("c", instance(), List.of("encrypt"), Duration.ofDays(1));
    Map<String, String> settings = node.environment();
    NovaKms holder =
        new ClientSettings(name -> settings.get(ClientSettings.variable(name)))
            .connect(Optional.of(() -> grant));

    assertThatThrownBy(() -> holder.derive("a")).isInstanceOf(NovaKmsException.NotGranted.class);
  }

  private static Grant.Holder instance() {
    return Grant.Holder.of(
            node.description().at("/apps/0/wallet").asString(),
            node.description().at("/apps/0/tee_pubkey").asString())
        .instanceOf(BigInteger.TWO);
  }

  @Test
  void holderUsesNoNodeThatItsGrantDoesNotPin() {
    String json = GrantContract.issue(app, "encrypt").json();
    Grant other = new Grant(Json.object(json).put("cluster_key", "0x" + "11".repeat(20)));

    assertThatThrownBy(() -> holding(other).encrypt(DATA)).hasMessageContaining("not_certified");
  }

  @Test
  void configuredHolderFollowsItsFileAfterARevocation(@TempDir Path directory) throws Exception {
    Grant.Holder own = instance();
    Path file = directory.resolve("grant.json");
    Files.writeString(
        file, app.issueGrant("f", own, List.of("encrypt"), Duration.ofDays(1)).json());
    NovaKms holder = node.client(Map.of("NOVA_KMS_CLIENT_GRANT_FILE", file.toString()));
    byte[] sealed = holder.encrypt(DATA);

    Programs.run(directory, node.environment(), DevNode.command("grant", "revoke", "f", "--app=2"));
    assertThatThrownBy(() -> holder.encrypt(DATA)).isInstanceOf(GrantRefused.class);
    Files.writeString(
        file, app.issueGrant("f", own, List.of("decrypt"), Duration.ofDays(1)).json());

    assertThat(holder.decrypt(sealed)).isEqualTo(DATA);
  }
}
