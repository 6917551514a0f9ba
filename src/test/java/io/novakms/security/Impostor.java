package io.novakms.security;

import static io.novakms.testing.TestApp.object;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.auth.Binding;
import io.novakms.auth.CallerKind;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.SealedSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.handover.HandoverProof;
import io.novakms.handover.HandoverRole;
import io.novakms.message.MasterSecretRequest;
import io.novakms.message.MasterSecretResponse;
import io.novakms.model.TeePublicKey;
import io.novakms.security.Platform.Node;
import io.novakms.tee.Envelope;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.HttpsFront.Call;
import io.novakms.testing.HttpsFront.Reply;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A party outside any enclave, whose own P-384 key the registry lists with a genuine enclave's
 * wallet. Of that enclave it reaches only the public routes.
 */
final class Impostor {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final Reply UNAVAILABLE = new Reply(503, Map.of(), "{}".getBytes(UTF_8));

  /** The plaintexts that others have encrypted for its key. */
  final List<String> received = new CopyOnWriteArrayList<>();

  /** The master secret that its first request for it returned, or the refusal. */
  final CompletableFuture<Handover> handover = new CompletableFuture<>();

  /** Whether it shows the genuine node's key signature, or none. */
  volatile boolean copiesSignature;

  private final Tee tee = new KeystoreTee(TeeKeys.generate(CRYPTO), CRYPTO);

  /** The result of a request for the master secret. */
  record Handover(Optional<MasterSecret> secret, String response) {}

  TeePublicKey key() {
    return tee.publicKey();
  }

  /** Returns a genuine document of {@code enclave} that names {@code key}. */
  static byte[] document(CapsuleEmulator enclave, byte[] nonce, TeePublicKey key) {
    String array = object().arrayNode().add(base64(nonce)).add(base64(key.spki())).addNull() + "";
    return new Call("POST", "/v1/attestation", Map.of(), array.getBytes(UTF_8))
        .forwardTo(enclave.auxiliaryUrl())
        .body();
  }

  /** Answers a person's tool as {@code genuine} would, but with its own key. */
  Reply poseAs(Node genuine, Call call) {
    if (call.target().equals("/.well-known/attestation")) {
      byte[] nonce = Base64.getDecoder().decode(json(call.body()).path("nonce").asString());
      Map<String, String> headers =
          copiesSignature ? call.forwardTo(genuine.plain()).headers() : Map.of();
      return new Reply(200, headers, document(genuine.capsule(), nonce, key()));
    }
    if (call.method().equals("POST")) {
      Envelope envelope = Envelope.parse(json(call.body()));
      if (call.target().contains("/secrets/list")) {
        return sealedRefusal(call, envelope.sender());
      }
      received.add(tee.decrypt(envelope.sender(), envelope.sealed()));
      return new Reply(400, Map.of(), "{}".getBytes(UTF_8));
    }
    Reply reply = call.forwardTo(genuine.plain());
    String body =
        new String(reply.body(), UTF_8)
            .replace(genuine.address().publicKey().hex(), key().hex())
            // Without the wallet it can't open a channel, so it pretends to be a native node.
            .replaceFirst(",\"channels\":\"\\w+\"", "");
    return new Reply(reply.status(), reply.headers(), body.getBytes(UTF_8));
  }

  /** A sealed response to the read before a write makes the command send that write. */
  private Reply sealedRefusal(Call call, TeePublicKey person) {
    String signature = call.headers().get(CallerKind.PERSON.signatureHeader());
    Binding binding = Binding.of(call.method(), call.target(), signature);
    ObjectNode refusal = object().set(Binding.FIELD, binding.ofAnswer(400, 0));
    Envelope sealed = new Envelope(key(), tee.encrypt(person, refusal.toString()), Envelope.FIELD);
    return new Reply(
        400, Map.of(), object().set("sealed", sealed.toJson()).toString().getBytes(UTF_8));
  }

  /**
   * Relays the requests of the enclave {@code bait} to {@code target}, but asks for the master
   * secret itself, under the bait's authentication.
   */
  Reply intercept(CapsuleEmulator bait, Node target, Call call) {
    if (!call.target().startsWith("/sync")) {
      return call.forwardTo(target.plain());
    }
    SecretSealing sealing = new SecretSealing(CRYPTO);
    P384KeyPair own = sealing.requestKeys();
    byte[] nonce = HandoverRole.REQUEST.nonce(call.headers().get("x-kms-signature"));
    HandoverProof proof =
        new HandoverProof(base64(document(bait, nonce, own.publicKey())), Optional.empty());
    ObjectNode request =
        new MasterSecretRequest(
                Optional.empty(),
                own.publicKey(),
                Optional.empty(),
                Optional.of(proof),
                Optional.empty())
            .toJson();
    TeePublicKey targetKey = target.address().publicKey();
    Envelope sealed =
        new Envelope(key(), tee.encrypt(targetKey, request.toString()), Envelope.FIELD);
    Reply reply =
        new Call("POST", "/sync", call.headers(), sealed.toJson().toString().getBytes(UTF_8))
            .forwardTo(target.plain());
    String response = new String(reply.body(), UTF_8);
    if (reply.status() == 200) {
      String plain = tee.decrypt(targetKey, Envelope.parse(json(reply.body())).sealed());
      MasterSecretResponse given = MasterSecretResponse.of(StrictJson.object(plain));
      handover.complete(
          new Handover(Optional.of(sealing.open(own, (SealedSecret) given.sealed())), response));
    } else if (response.contains("attestation_required")) {
      handover.complete(new Handover(Optional.empty(), response));
    }
    return UNAVAILABLE;
  }

  static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static JsonNode json(byte[] body) {
    return StrictJson.object(new String(body, UTF_8));
  }
}
