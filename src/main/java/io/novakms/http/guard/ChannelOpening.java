package io.novakms.http.guard;

import io.novakms.auth.ChannelRoute;
import io.novakms.auth.Channels;
import io.novakms.auth.Proof;
import io.novakms.crypto.ChannelCipher;
import io.novakms.crypto.MlKem1024;
import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;
import java.util.Base64;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Handles the request by which an app or an admin opens a channel (protocol, section 22). */
record ChannelOpening(Channels channels) implements RequestGuard.Handler {
  /** The name of the audit event of an opening that fails. */
  static final String ACTION = "channel.open";

  /** The encapsulation and the envelope together take about twice as long as a request. */
  private static final int REQUESTS = 2;

  @Override
  public JsonNode answer(AppRequest request) {
    // An opening reaches no key and no value, and each request in the channel has its own event.
    request.audit().onlyFailures();
    request.allowEveryGrant();
    request.work().add(Work.Unit.REQUEST, REQUESTS);
    Fields fields = request.fields();
    byte[] publicKey = fields.bytes("kem_public_key", MlKem1024.PUBLIC_BYTES, "its length");
    byte[] secret = fields.bytes("secret", ChannelCipher.SECRET_BYTES, "its length");
    Proof proof = request.form.proof;
    ChannelRoute route = proof.channelRoute().orElseThrow();
    Channels.Opened opened =
        KmsException.parse(
            () -> channels.open(proof, route, request.caller().key(), publicKey, secret),
            "'kem_public_key' must be an ML-KEM-1024 public key, and 'secret' must have 32 bytes");
    return JsonNodeFactory.instance
        .objectNode()
        .put("kem_ciphertext", Base64.getEncoder().encodeToString(opened.kemCiphertext()))
        .put("ticket", opened.ticket())
        .put("channels", channels.id())
        .put("expires_in_seconds", Channels.LIFETIME.toSeconds());
  }
}
