package io.novakms.http.guard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.auth.ChannelRoute;
import io.novakms.auth.Channels;
import io.novakms.auth.Proof;
import io.novakms.crypto.ChannelCipher;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.StrictJson;
import io.novakms.http.message.Json;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.TeePublicKey;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Opens one request that came in a channel, and seals its response (protocol, section 22). */
final class InChannel implements Sealer {
  private final ChannelCipher cipher;
  private final Channels.Channel channel;
  private final ChannelRoute route;
  private final Proof proof;

  private InChannel(
      ChannelCipher cipher, Channels.Channel channel, ChannelRoute route, Proof proof) {
    this.cipher = cipher;
    this.channel = channel;
    this.route = route;
    this.proof = proof;
  }

  /**
   * Returns the channel that {@code proof} names; empty if it names none.
   *
   * @param registered the registered key of an app; empty for a person
   * @throws KmsException UNAUTHORIZED if the ticket is not one of this process for this caller
   */
  static Optional<InChannel> of(Channels channels, Proof proof, Optional<TeePublicKey> registered) {
    return proof
        .channelRoute()
        .filter(route -> route.ticket().isPresent())
        .map(
            route ->
                new InChannel(
                    channels.cipher(),
                    channels.resume(proof, route.ticket().orElseThrow(), registered),
                    route,
                    proof));
  }

  /** Returns the key with which the caller opened the channel. */
  TeePublicKey callerKey() {
    return channel.callerKey();
  }

  /**
   * Returns the plaintext of {@code body}.
   *
   * @throws KmsException UNAUTHORIZED if the channel has expired, TOO_LARGE if no envelope within
   *     {@code limit} could hold the plaintext, and BAD_REQUEST if the body is not authentic JSON
   */
  JsonNode open(JsonNode body, BodyLimit limit) {
    if (channel.isExpired()) {
      throw new KmsException(
          Kind.UNAUTHORIZED,
          ChannelRoute.EXPIRED,
          "the channel has expired, and the request was not executed: open a new channel",
          null);
    }
    String context =
        ChannelRoute.requestContext(route.method(), route.path(), proof.nonce(), proof.timestamp());
    try {
      byte[] sealed = Base64.getDecoder().decode(body.path(ChannelRoute.FIELD).asText());
      // Otherwise a value could be stored that callers without a channel can't write again.
      if (sealed.length - ChannelCipher.OVERHEAD_BYTES > limit.bytes() / 2) {
        throw limit.tooLarge();
      }
      ByteBuffer plaintext = ByteBuffer.wrap(cipher.open(channel.key(), context, sealed));
      return StrictJson.value(StandardCharsets.UTF_8.newDecoder().decode(plaintext).toString());
    } catch (DecryptionException | IllegalArgumentException | CharacterCodingException e) {
      throw new KmsException(
          Kind.BAD_REQUEST,
          "'in_channel' must be Base64 of UTF-8 text that is sealed for this channel and request",
          e);
    }
  }

  @Override
  public ObjectNode seal(int status, JsonNode content) {
    byte[] sealed = cipher.seal(channel.key(), route.responseContext(status), Json.bytes(content));
    return JsonNodeFactory.instance
        .objectNode()
        .put(ChannelRoute.FIELD, Base64.getEncoder().encodeToString(sealed));
  }

  /** Keeps only the code, because a message or a version can reveal a name or a value. */
  @Override
  public ObjectNode visible(ObjectNode error) {
    return error.retain("code").put("message", "the details are in 'sealed'");
  }
}
