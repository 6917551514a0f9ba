package io.novakms.caller;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.novakms.auth.Binding;
import io.novakms.auth.ChannelRoute;
import io.novakms.auth.Channels;
import io.novakms.caller.SignedRequest.InChannel;
import io.novakms.crypto.ChannelCipher;
import io.novakms.crypto.ChannelExchange;
import io.novakms.crypto.ChannelKey;
import io.novakms.crypto.MlKem1024;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The caller's end of one channel (protocol, section 22). Immutable.
 *
 * @param id what {@code GET /nonce} shows while the node knows this channel
 */
record CallerChannel(
    NodeAddress node,
    CallerKeys keys,
    ChannelKey key,
    String ticket,
    String id,
    Duration lifetime) {
  private static final String POST = "POST";

  /**
   * Opens a channel.
   *
   * @param send sends the request, and returns the plaintext of its verified response
   * @throws CallException if the node refuses, or its response is not that of an opening
   */
  static CallerChannel open(
      NodeAddress node,
      CallerKeys keys,
      String path,
      String nonce,
      Instant now,
      Function<SignedRequest, JsonNode> send) {
    MlKem1024 kem = keys.newKem();
    byte[] secret = keys.random(ChannelCipher.SECRET_BYTES);
    ObjectNode plain = object().put("kem_public_key", kem.publicKey()).put("secret", secret);
    plain
        .putObject(Binding.FIELD)
        .put("method", POST)
        .put("route", path)
        .put("at_ms", now.toEpochMilli())
        .put("signer", keys.wallet().address());
    byte[] body = keys.seal(node.publicKey(), plain);
    ChannelRoute route = ChannelRoute.of(POST, path, body, Optional.empty());
    JsonNode response = send.apply(signed(node, keys, route, nonce, now, body, Optional.empty()));

    ChannelExchange exchange =
        new ChannelExchange(
            keys.wallet(), keys.publicKey(), node.wallet(), node.publicKey(), route.digest());
    String ticket = response.path("ticket").asString("");
    long seconds = response.path("expires_in_seconds").asLong(0);
    try {
      if (!ChannelRoute.isTicket(ticket) || seconds < 1) {
        throw new IllegalArgumentException("the ticket or its lifetime is not valid");
      }
      byte[] ciphertext = Base64.getDecoder().decode(response.path("kem_ciphertext").asString(""));
      ChannelKey key = keys.channelCipher().complete(exchange, kem, ciphertext, secret);
      Duration lifetime = Duration.ofSeconds(Math.min(seconds, Channels.LIFETIME.toSeconds()));
      String id = response.path("channels").asString("");
      return new CallerChannel(node, keys, key, ticket, id, lifetime);
    } catch (IllegalArgumentException e) {
      throw CallException.untrusted(200, "the response does not open a channel", e);
    }
  }

  /** Returns the request in this channel. A read's route moves from the URL into the body. */
  SignedRequest request(
      String method, String plainRoute, Optional<ObjectNode> plain, String nonce, Instant now) {
    String sentMethod = plain.isPresent() ? method : POST;
    String path = plain.isPresent() ? plainRoute : "/kms/data";
    String text = plain.orElseGet(() -> object().put("route", plainRoute)).toString();
    String context = ChannelRoute.requestContext(sentMethod, path, nonce, seconds(now));
    byte[] sealed = keys.channelCipher().seal(key, context, text.getBytes(UTF_8));
    byte[] body = object().put(ChannelRoute.FIELD, sealed).toString().getBytes(UTF_8);
    ChannelRoute route = ChannelRoute.of(sentMethod, path, body, Optional.of(ticket));
    return signed(node, keys, route, nonce, now, body, Optional.of(new InChannel(key, route)));
  }

  private static SignedRequest signed(
      NodeAddress node,
      CallerKeys keys,
      ChannelRoute route,
      String nonce,
      Instant now,
      byte[] body,
      Optional<InChannel> channel) {
    String signature = keys.prove(route.proofText(nonce, node.wallet(), seconds(now)));
    return new SignedRequest(
        route.method(), route.route(), nonce, seconds(now), signature, Optional.of(body), channel);
  }

  private static String seconds(Instant time) {
    return Long.toString(time.getEpochSecond());
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
