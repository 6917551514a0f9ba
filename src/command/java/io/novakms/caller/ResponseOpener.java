package io.novakms.caller;

import io.novakms.auth.ChannelRoute;
import io.novakms.crypto.ChannelKey;
import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.EncryptedPayload;
import io.novakms.tee.Envelope;
import java.util.Base64;
import tools.jackson.databind.JsonNode;

/** Decrypts the response to one request. */
sealed interface ResponseOpener {
  /**
   * Returns the plaintext of {@code sealed}.
   *
   * @throws io.novakms.crypto.DecryptionException if it is not authentic
   * @throws IllegalArgumentException if it is malformed
   */
  byte[] open(CallerKeys keys, int status, JsonNode sealed);

  /** Opens an envelope from {@code node}. Such a response must also be signed. */
  record OfEnvelope(TeePublicKey node) implements ResponseOpener {
    @Override
    public byte[] open(CallerKeys keys, int status, JsonNode sealed) {
      byte[] nonce = Hex.decode(sealed.path(Envelope.NONCE).asString(""));
      byte[] ciphertext = Hex.decode(sealed.path(Envelope.field(sealed)).asString(""));
      return keys.open(node, new EncryptedPayload(nonce, ciphertext));
    }
  }

  /** Opens the response to {@code route} in a channel. */
  record OfChannel(ChannelKey key, ChannelRoute route) implements ResponseOpener {
    @Override
    public byte[] open(CallerKeys keys, int status, JsonNode sealed) {
      byte[] message = Base64.getDecoder().decode(sealed.path(ChannelRoute.FIELD).asString(""));
      return keys.channelCipher().open(key, route.responseContext(status), message);
    }
  }
}
