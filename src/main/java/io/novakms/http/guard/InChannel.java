package io.novakms.http.guard;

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
import jakarta.ws.rs.core.Response.ResponseBuilder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The form of a request in a channel, whose response is sealed in the channel and needs no
 * signature (protocol, section 22).
 */
final class InChannel extends Form implements Sealer {
  private final ChannelCipher cipher;
  private final Channels.Channel channel;
  private final ChannelRoute route;

  private InChannel(
      ChannelCipher cipher, Channels.Channel channel, InboundRequest request, Proof proof) {
    super(request, proof);
    this.cipher = cipher;
    this.channel = channel;
    this.route = proof.channelRoute().orElseThrow();
  }

  /**
   * Resumes the channel whose ticket {@code proof} covers.
   *
   * @param registered the registered key of an app; empty for a person
   * @throws KmsException UNAUTHORIZED if the ticket is not one of this process for this caller
   */
  static InChannel resume(
      Channels channels, InboundRequest request, Proof proof, Optional<TeePublicKey> registered) {
    ChannelRoute route = proof.channelRoute().orElseThrow();
    Channels.Channel channel = channels.resume(proof, route.ticket().orElseThrow(), registered);
    return new InChannel(channels.cipher(), channel, request, proof);
  }

  @Override
  TeePublicKey sender(JsonNode json) {
    return channel.callerKey();
  }

  /**
   * Returns the plaintext of {@code body}.
   *
   * @throws KmsException UNAUTHORIZED if the channel has expired, TOO_LARGE if no envelope within
   *     {@code limit} could hold the plaintext, and BAD_REQUEST if the body is not authentic JSON
   */
  @Override
  JsonNode open(SealedBody body, BodyLimit limit) {
    if (channel.isExpired()) {
      throw new KmsException(
          Kind.UNAUTHORIZED,
          ChannelRoute.EXPIRED,
          "the channel has expired, and the request was not executed: open a new channel");
    }
    String context = proof.requestContext();
    try {
      byte[] sealed = Base64.getDecoder().decode(body.json().path(ChannelRoute.FIELD).asString(""));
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
  Sealer sealer(SealedBody sealed) {
    return this;
  }

  @Override
  Consumer<ResponseBuilder> beginSignature() {
    return response -> {};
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
