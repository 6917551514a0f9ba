package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.testing.Members;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** How a node proves who it is to whoever registers it. */
class IdentityRouteTest extends ServedNode {
  private static final String NONCE = "00ff".repeat(8);

  @Test
  void walletSignsTheNonceAndTheTeePubkey() {
    JsonNode reported = get("/identity?nonce=" + NONCE);

    assertThat(reported.path("tee_wallet").asString()).isEqualTo(node.tee.wallet().address());
    assertThat(reported.path("tee_pubkey").asString()).isEqualTo(node.tee.publicKey().hex());
    String signed = "NovaKMS:Identity:" + NONCE + ":" + node.tee.publicKey().hex();
    String signature = reported.path("signature").asString();
    assertThat(new Eip191(CryptoProviders.available()).recover(signed, signature))
        .isEqualTo(node.tee.wallet());
  }

  @Test
  void removalIsSignedOnlyForABlockThatTheNodeHasPassed() {
    String route = "/identity?nonce=" + NONCE + "&after_block=";
    assertRefused(http.send("GET", route + 0), 403, "forbidden");
    node.peers.refresh(Members.snapshot(42, Optional.of(node.secret.hash())));

    String signature = get(route + 41).path("signature").asString();

    assertThat(
            new Eip191(CryptoProviders.available())
                .recover("NovaKMS:Removed:" + NONCE + ":41", signature))
        .isEqualTo(node.tee.wallet());
    assertRefused(http.send("GET", route + 42), 403, "forbidden");
    assertRefused(http.send("GET", route + "-1"), 400, "bad_request");
  }

  /** The TEE of a node that serves is not for strangers. */
  @Test
  void registeredNodeSignsNothing() {
    node.members();

    assertRefused(http.send("GET", "/identity?nonce=" + NONCE), 403, "forbidden");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "?nonce=", "?nonce=00", "?nonce=NovaKMS:Auth:x", "?nonce=%30%30"})
  void whatIsNoNonceIsNotSigned(String query) {
    assertRefused(http.send("GET", "/identity" + query), 400, "bad_request");
  }
}
