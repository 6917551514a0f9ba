package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.attestation.Attestation;
import io.novakms.attestation.AttestationVerifier;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.Sha256;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.testing.RawHttp;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a node proves to anyone what it runs. */
class AttestationRouteTest extends ServedNode {
  private static final String PATH = "/.well-known/attestation";
  private static final byte[] NONCE = "sixteen bytes...".getBytes(StandardCharsets.US_ASCII);
  private static final EnclaveImage IMAGE = EnclaveImage.named("image");

  AttestationRouteTest() {
    super(Map.of("PUBLIC_RATE_LIMIT_PER_MINUTE", "3"));
  }

  @Test
  void documentBindsTheImageToTheNonceAndTheNodesKeys() throws Exception {
    AttestationAuthority authority = nodeRuns(IMAGE);

    HttpRequest.Builder post =
        HttpRequest.newBuilder(http.base().resolve(PATH))
            .POST(BodyPublishers.ofString(request(NONCE)));

    HttpResponse<byte[]> answer =
        HttpClient.newHttpClient().send(post.build(), BodyHandlers.ofByteArray());

    assertThat(answer.statusCode()).isEqualTo(200);
    assertThat(answer.headers().firstValue("Content-Type")).contains("application/cbor");
    Attestation proven = new AttestationVerifier(authority.root()).verify(answer.body());
    assertThat(proven.measurement()).isEqualTo(IMAGE.measurement());
    assertThat(proven.nonce()).hasValueSatisfying(nonce -> assertThat(nonce).isEqualTo(NONCE));
    assertThat(proven.wallet()).contains(node.tee.wallet());
    assertThat(proven.publicKey()).contains(node.tee.publicKey());
    String statement = "NovaKMS:EnclaveKey:" + Sha256.hexOf(node.tee.publicKey().spki());
    String signature = answer.headers().firstValue("X-KMS-Key-Signature").orElseThrow();
    assertThat(new Eip191(CryptoProviders.available()).recover(statement, signature))
        .isEqualTo(node.tee.wallet());
  }

  @Test
  void nodeOutsideAnEnclaveProvesNothing() {
    assertRefused(ask(request(NONCE)), 404, "not_found");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "[]", "{}", "{\"nonce\": 1}", "{\"nonce\": \"\"}", "{\"nonce\": \"AAA\"}"})
  void whatHasNoNonceIsRefused(String body) {
    nodeRuns(IMAGE);

    assertRefused(ask(body), 400, "bad_request");
  }

  @Test
  void nonceHas16To64Bytes() {
    nodeRuns(IMAGE);

    assertRefused(ask(request(new byte[15])), 400, "bad_request");
    assertRefused(ask(request(new byte[65])), 400, "bad_request");
    assertOk(ask(request(new byte[64])));
  }

  @Test
  void longBodyIsRefused() {
    assertRefused(ask(request(new byte[1024])), 413, "too_large");
  }

  @Test
  void clientIsLimited() {
    nodeRuns(IMAGE);
    for (int i = 0; i < 3; i++) {
      assertOk(ask(request(NONCE)));
    }

    assertRefused(ask(request(NONCE)), 429, "rate_limited");
  }

  @Test
  void teeThatFailsIsNoEnclaveThatIsMissing() {
    nodeRuns(IMAGE);
    node.tee.failsToSign = true;

    assertRefused(ask(request(NONCE)), 503, "service_unavailable");
  }

  private RawHttp.Answer ask(String body) {
    return http.send("POST", PATH, List.of(), body.getBytes(StandardCharsets.UTF_8));
  }

  private static String request(byte[] nonce) {
    return "{\"nonce\": \"" + Base64.getEncoder().encodeToString(nonce) + "\"}";
  }
}
