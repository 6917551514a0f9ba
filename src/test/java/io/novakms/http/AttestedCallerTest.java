package io.novakms.http;

import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Keccak;
import io.novakms.crypto.Sha256;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleAttestation;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.AppVersion;
import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.registry.AppCaller;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeIdentity;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.TestApp.Exchange;
import io.novakms.testing.TestParts;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Keys with {@code callers.attested}, with proofs that are built from the specification. */
class AttestedCallerTest extends ServedApp {
  private static final String DERIVE = "/kms/derive";
  private static final String REQUIRED = "attestation_required";
  private static final AttestationAuthority AUTHORITY = AttestationAuthority.create();
  private static final EnclaveImage IMAGE = EnclaveImage.named("agent").signedBy("releases");
  private static final JsonNode BY_IMAGE =
      policy(
          "measurements",
          Hex.encodePrefixed(
              Keccak.hash(Hex.decode("" + IMAGE.pcr0() + IMAGE.pcr1() + IMAGE.pcr2()))));
  private static final JsonNode BY_SIGNER = policy("signers", "0x" + IMAGE.pcr8());

  private final Tee outsider =
      new KeystoreTee(TeeKeys.generate(CryptoProviders.available()), CryptoProviders.available());

  AttestedCallerTest() {
    super(Map.of("KMS_ATTESTATION_ROOT", AUTHORITY.root()));
  }

  @BeforeEach
  void registerAVersion() {
    AppVersion version = new AppVersion(BigInteger.ONE, IMAGE.codeMeasurement(), BigInteger.ONE);
    node.registry.put(
        wallet(),
        () ->
            new AppCaller(
                APP,
                BigInteger.ONE,
                key(),
                wallet(),
                Optional.of(version),
                Optional.empty(),
                Optional.empty()));
  }

  @Test
  void proofIsAskedForAndRememberedForAnHour() {
    assertSignedRefusal(derive(BY_IMAGE), 403, REQUIRED, "missing");

    JsonNode key = app.call("POST", DERIVE, request(BY_IMAGE).set("attestation", proof(IMAGE)));
    later(Duration.ofMinutes(59));
    app.forgetNonce();
    assertThat(app.call("POST", DERIVE, request(BY_IMAGE)).get("key")).isEqualTo(key.get("key"));

    later(Duration.ofMinutes(2));
    app.forgetNonce();
    assertSignedRefusal(derive(BY_IMAGE), 403, REQUIRED, "missing");
  }

  @Test
  void signerAdmitsEveryImageThatItSigned() {
    EnclaveImage next = EnclaveImage.named("next agent").signedBy("releases");

    assertThat(derive(BY_SIGNER, proof(next)).answer().status()).isEqualTo(200);
    assertSignedRefusal(derive(BY_IMAGE), 403, "policy_denied");
  }

  @Test
  void imageOfAnotherOrNoSignerIsDenied() {
    EnclaveImage other = EnclaveImage.named("other");

    assertSignedRefusal(derive(BY_SIGNER, proof(other)), 403, "policy_denied");
    assertSignedRefusal(derive(BY_SIGNER, proof(other.signedBy("other"))), 403, "policy_denied");
  }

  @Test
  void signatureNeedsTheProofButThePublicKeyDoesNot() {
    ObjectNode sign = object().put("key", "treasury").put("message", "hello");
    sign.set("policy", BY_IMAGE);
    ObjectNode publicKey = object().put("key", "treasury").set("policy", BY_IMAGE);

    assertThat(app.call("POST", "/kms/public-key", publicKey).has("address")).isTrue();
    assertSignedRefusal(app.send("POST", "/kms/sign", sign), 403, REQUIRED);
    assertThat(
            app.call("POST", "/kms/sign", sign.set("attestation", proof(IMAGE))).has("signature"))
        .isTrue();
  }

  @Test
  void batchCarriesOneProofForAllItsOperations() {
    ObjectNode batch = object();
    batch
        .putArray("operations")
        .add(object().put("op", "derive").put("path", "plain"))
        .add(request(BY_IMAGE).put("op", "derive"));

    JsonNode without = app.call("POST", "/kms/batch", batch).get("results");
    JsonNode with = app.call("POST", "/kms/batch", batch.set("attestation", proof(IMAGE)));

    assertThat(without.findValuesAsString("status")).containsExactly("200", "403");
    assertThat(without.at("/1/code").asString()).isEqualTo(REQUIRED);
    assertThat(with.get("results").findValuesAsString("status")).containsExactly("200", "200");
  }

  @Test
  void documentsThatProveNothingAreRefusedAndNotRemembered() {
    String signature = signature(key());

    assertInvalid(document(AUTHORITY, TestParts.debugImage(), wallet(), key()), signature, "debug");
    assertInvalid(
        document(AttestationAuthority.create(), IMAGE, wallet(), key()), signature, "AWS Nitro");
    assertInvalid(
        document(AUTHORITY, IMAGE, outsider.wallet(), key()), signature, "another wallet");
    assertInvalid(
        document(AUTHORITY, IMAGE, wallet(), outsider.publicKey()), signature, "does not have");
  }

  /** Anyone can get such a document from the enclave's public route. */
  @Test
  void genuineDocumentNeedsTheWalletsSignatureOfTheRegisteredKey() {
    String document = document(AUTHORITY, IMAGE, wallet(), key());

    assertInvalid(document, signature(outsider.publicKey()), "did not sign");
    assertInvalid(document, outsider.sign(statement(key())), "did not sign");
    assertInvalid(document, "0x12", "did not sign");
  }

  @Test
  void proofDoesNotCoverAnotherKeyOfTheSameWallet() {
    assertThat(derive(BY_IMAGE, proof(IMAGE)).answer().status()).isEqualTo(200);

    assertThatThrownBy(() -> node.graph.attested().require(wallet(), outsider.publicKey()))
        .hasMessageStartingWith("missing");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "\"text\"",
        "{}",
        "{\"document\": \"AAAA\"}",
        "{\"document\": \"?\", \"signature\": \"0x\"}"
      })
  void malformedProofIsABadRequest(String proof) {
    assertSignedRefusal(derive(BY_IMAGE, StrictJson.value(proof)), 400, "bad_request");
  }

  private void assertInvalid(String document, String signature, String why) {
    JsonNode proof = object().put("document", document).put("signature", signature);
    assertSignedRefusal(derive(BY_IMAGE, proof), 403, REQUIRED, "invalid", why);
    assertSignedRefusal(derive(BY_IMAGE), 403, REQUIRED, "missing");
  }

  private Exchange derive(JsonNode policy) {
    return app.send("POST", DERIVE, request(policy));
  }

  private Exchange derive(JsonNode policy, JsonNode proof) {
    return app.send("POST", DERIVE, request(policy).set("attestation", proof));
  }

  private JsonNode proof(EnclaveImage image) {
    return object()
        .put("document", document(AUTHORITY, image, wallet(), key()))
        .put("signature", signature(key()));
  }

  private String signature(TeePublicKey key) {
    return app.caller().sign(statement(key));
  }

  private Wallet wallet() {
    return app.caller().wallet();
  }

  private TeePublicKey key() {
    return app.caller().publicKey();
  }

  private static String statement(TeePublicKey key) {
    return "NovaKMS:EnclaveKey:" + Sha256.hexOf(key.spki());
  }

  private static String document(
      AttestationAuthority authority, EnclaveImage image, Wallet wallet, TeePublicKey key) {
    CapsuleAttestation enclave =
        new CapsuleAttestation(authority, image, new TeeIdentity(wallet, key), Clock.systemUTC());
    return Base64.getEncoder().encodeToString(enclave.document(null, key.sec1()));
  }

  private static ObjectNode request(JsonNode policy) {
    return object().put("path", "database").set("policy", policy);
  }

  private static JsonNode policy(String set, String value) {
    ObjectNode policy = object().put("policy", 1);
    policy.putObject("callers").putObject("attested").putArray(set).add(value);
    return policy;
  }
}
