package io.novakms.dev.capsule;

import static io.novakms.dev.capsule.CapsuleJson.object;

import io.novakms.model.Require;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.TeeIdentity;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The attestation documents of one emulated enclave. Their {@code user_data.eth_addr} is always the
 * enclave's wallet, whatever was asked for, and they prove what a real one proves to whoever trusts
 * the root of its {@link AttestationAuthority}.
 */
public record CapsuleAttestation(
    AttestationAuthority authority, EnclaveImage image, TeeIdentity identity, Clock clock) {
  private static final int FIELDS = 3;

  /**
   * Answers {@code POST /v1/attestation}. The runtime's parser (serde, in {@code capsule_api.rs})
   * also accepts the three fields as an array, without their names.
   */
  byte[] document(JsonNode request) {
    if (request.isArray() && request.size() == FIELDS) {
      return document(nonce(request.get(0)), publicKey(request.get(1)), userData(request.get(2)));
    }
    Require.that(request.isObject(), "a JSON object is needed");
    return document(
        nonce(request.path("nonce")),
        publicKey(request.path("public_key")),
        userData(request.path("user_data")));
  }

  /** Returns a document that names {@code key} as it is given, and has no caller's user data. */
  public byte[] document(byte[] nonce, byte[] key) {
    return document(nonce, key, userData(MissingNode.getInstance()));
  }

  private byte[] document(byte[] nonce, byte[] key, byte[] userData) {
    Map<String, Object> payload = new LinkedHashMap<>();
    payload.put("module_id", "capsule-emulator");
    payload.put("digest", "SHA384");
    payload.put("timestamp", clock.millis());
    payload.put("pcrs", image.registers());
    payload.put("public_key", key);
    payload.put("user_data", userData);
    payload.put("nonce", nonce);
    return authority.document(payload);
  }

  /** The runtime attests its own key in DER, but a key from the request as a bare point. */
  private byte[] publicKey(JsonNode pem) {
    if (isAbsent(pem)) {
      return identity.publicKey().spki();
    }
    Require.that(pem.isString(), "public_key must be PEM");
    String base64 = pem.stringValue(null).replaceAll("-----[A-Z ]+-----", "").strip();
    return TeePublicKey.of(Base64.getMimeDecoder().decode(base64)).sec1();
  }

  private byte[] userData(JsonNode asked) {
    Require.that(isAbsent(asked) || asked.isObject(), "user_data must be an object");
    ObjectNode userData = asked.isObject() ? asked.asObject().deepCopy() : object();
    userData.put("eth_addr", identity.wallet().address());
    return userData.toString().getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] nonce(JsonNode nonce) {
    if (isAbsent(nonce)) {
      return null;
    }
    Require.that(nonce.isString(), "nonce must be Base64");
    byte[] bytes = Base64.getDecoder().decode(nonce.stringValue(null));
    // Unlike the JDK's decoder, the runtime's requires the padding.
    boolean isPadded = Base64.getEncoder().encodeToString(bytes).equals(nonce.stringValue(null));
    Require.that(isPadded, "nonce must be Base64 with padding");
    return bytes;
  }

  private static boolean isAbsent(JsonNode field) {
    return field.isMissingNode() || field.isNull();
  }
}
