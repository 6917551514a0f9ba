package io.novakms.client;

import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Keys that the Capsule runtime has, and uses for its enclave. */
final class CapsuleKeys implements InstanceKeys {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  private final CapsuleApi api;

  /** They are the enclave's for its whole life; asked for when first needed. */
  private volatile String wallet;

  private volatile String teePubkey;

  CapsuleKeys(CapsuleApi api) {
    this.api = api;
  }

  @Override
  public String wallet() {
    String known = wallet;
    if (known == null) {
      known = Wallets.normal(text(call("/v1/eth/address", null), "address"));
      wallet = known;
    }
    return known;
  }

  @Override
  public String teePubkey() {
    String known = teePubkey;
    if (known == null) {
      known = TeeKeys.normal(text(call("/v1/encryption/public_key", null), "public_key_der"));
      teePubkey = known;
    }
    return known;
  }

  @Override
  public String sign(String text) {
    ObjectNode request = Json.object().put("message", text).put("include_attestation", false);
    ObjectNode signed = call("/v1/eth/sign", request);
    // An app can outlive its runtime's keys if 'nova-kms dev' restarts.
    String signer = signed.path("address").stringValue(null);
    if (signer != null && !signer.equalsIgnoreCase(wallet)) {
      wallet = Wallets.normal(signer);
      teePubkey = null;
    }
    return text(signed, "signature");
  }

  @Override
  public Envelope seal(String receiver, String text) {
    ObjectNode request = Json.object().put("plaintext", text).put("client_public_key", receiver);
    ObjectNode sealed = call("/v1/encryption/encrypt", request);
    return new Envelope(
        text(sealed, "enclave_public_key"), text(sealed, "nonce"), text(sealed, "encrypted_data"));
  }

  @Override
  public String open(String sender, Envelope envelope) {
    ObjectNode request =
        Json.object()
            .put("nonce", envelope.nonce())
            .put("client_public_key", sender)
            .put("encrypted_data", envelope.encryptedData());
    CapsuleApi.Told told = api.call("/v1/encryption/decrypt", Optional.of(request), LIMIT);
    if (told.status() != 200) {
      throw new IllegalArgumentException("the enclave can't open it: " + told.error());
    }
    return text(told.body(), "plaintext");
  }

  @Override
  public Optional<byte[]> attestation() {
    return Optional.of(api.attestation(LIMIT));
  }

  /** Ends the connections to the runtime. A later call opens new ones. */
  void release() {
    api.release();
  }

  private ObjectNode call(String path, ObjectNode request) {
    CapsuleApi.Told told = api.call(path, Optional.ofNullable(request), LIMIT);
    if (told.status() != 200) {
      throw NodeException.noAnswer(
          "the enclave's runtime answered " + path + " with " + told.status() + ": " + told.error(),
          null);
    }
    return told.body();
  }

  private static String text(ObjectNode answer, String name) {
    String text = answer.path(name).stringValue(null);
    if (text == null) {
      throw NodeException.noAnswer("the enclave's runtime left out '" + name + "'", null);
    }
    return text;
  }
}
