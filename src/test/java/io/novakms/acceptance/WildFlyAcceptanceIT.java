package io.novakms.acceptance;

import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.model.HybridPublicKey;
import io.novakms.secret.custody.CustodyFile;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.secret.custody.Purpose;
import io.novakms.secret.custody.ShareReceiver;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCustodians;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The WAR on WildFly in full, with custodians of its secret. */
@Tag("ci")
class WildFlyAcceptanceIT extends AcceptanceContract implements WildFlyContract {
  private final TestCustodians custodians = new TestCustodians();

  WildFlyAcceptanceIT() {
    super(Optional.of(Jdks.ofThisTest()), plan -> new WildFly(plan.withAuditLog()));
  }

  @Override
  Map<String, String> settings() {
    Map<String, String> settings = new HashMap<>(custodians.asSettings());
    settings.put("KMS_POST_QUANTUM", "prefer");
    // The only node has no journal, and no operator who could accept its loss.
    settings.put("KMS_EMPTY_START", "accept");
    return settings;
  }

  @Tag("long")
  @Test
  void twoCustodiansBringTheSecretBackThatNoProcessHasAnyMore() {
    String key = derived();
    CustodyFile file =
        new CustodyFileReader(CryptoProviders.available())
            .read(node().get("/custody").body().getBytes(StandardCharsets.UTF_8));

    node().server().stop();
    node().server().start();

    node().awaitClosed("secret_lost");
    assertThat(give(1, file).status()).isEqualTo(200);
    assertThat(node().json("/status").at("/node/service_available").asBoolean()).isFalse();
    assertThat(give(3, file).status()).isEqualTo(200);
    node().awaitServing();
    assertThat(node().json("/status").at("/node/master_secret/state").asString())
        .isEqualTo("recovered");
    app().forgetNonce();
    assertThat(derived()).isEqualTo(key);
  }

  private String derived() {
    return app().call("POST", DERIVE, object().put("path", "wallet/0")).path("key").asString();
  }

  private Answer give(int custodian, CustodyFile file) {
    JsonNode key = node().json(ShareReceiver.ROUTE);
    ShareReceiver receiver =
        new ShareReceiver(
            node().wallet(),
            HybridPublicKey.parse(key.path("hybrid_pubkey").asString()),
            key.path("signature").asString());
    ObjectNode offer =
        custodians.sent(
            custodians.offer(custodian, Purpose.RECOVER, file, Instant.now()), receiver);
    String body = custodians.seal(custodian, node().publicKey(), offer).toString();
    return http()
        .send(
            "POST",
            "/custody/shares",
            List.of("Content-Type: application/json"),
            body.getBytes(StandardCharsets.UTF_8));
  }
}
