package io.novakms.conformance;

import io.novakms.auth.ChannelRoute;
import io.novakms.auth.Channels;
import io.novakms.auth.TestProofs;
import io.novakms.crypto.ChannelCipher;
import io.novakms.crypto.ChannelKey;
import io.novakms.crypto.Sha256;
import io.novakms.crypto.StrictJson;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.testing.TlsEnd.Asked;
import io.novakms.testing.TlsEnd.Told;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A request in a channel with the key that only its node has, so a scene can act as that node. */
record RequestInChannel(Asked asked, ChannelRoute route, ChannelCipher cipher, ChannelKey key) {
  /** Returns the route of an opening or of a request in a channel; empty for any other request. */
  static Optional<ChannelRoute> routeOf(Asked asked) {
    URI target = URI.create(asked.target());
    return ChannelRoute.parse(asked.method(), target.getRawPath(), target.getRawQuery());
  }

  static boolean isOpening(Asked asked) {
    return asked.target().startsWith("/kms/channel");
  }

  /** Returns the request with its key; empty unless it has a ticket. */
  static Optional<RequestInChannel> of(
      Asked asked, Channels channels, Wallet appWallet, TeePublicKey appKey) {
    Optional<ChannelRoute> route = routeOf(asked);
    return route
        .flatMap(ChannelRoute::ticket)
        .map(ticket -> channels.resume(TestProofs.ofApp(appWallet), ticket, Optional.of(appKey)))
        .map(found -> new RequestInChannel(asked, route.get(), channels.cipher(), found.key()));
  }

  /** Returns what the client sealed. */
  JsonNode content() {
    String body = new String(asked.body(), StandardCharsets.UTF_8);
    String sealed = StrictJson.object(body).path(ChannelRoute.FIELD).asString();
    String context =
        ChannelRoute.requestContext(
            route.method(), route.path(), header("x-app-nonce"), header("x-app-timestamp"));
    byte[] plaintext = cipher.open(key, context, Base64.getDecoder().decode(sealed));
    return StrictJson.object(new String(plaintext, StandardCharsets.UTF_8));
  }

  /** Returns a refusal as the node would seal it. */
  Told refusal(int status, String code) {
    ObjectNode content = StrictJson.object(Stage.words(code));
    content
        .putObject("bound")
        .put("method", asked.method())
        .put("route", asked.target())
        .put("status", status)
        .put("request", Sha256.hexOf(header("x-app-signature").getBytes(StandardCharsets.UTF_8)));
    byte[] plaintext = content.toString().getBytes(StandardCharsets.UTF_8);
    byte[] sealed = cipher.seal(key, route.responseContext(status), plaintext);
    ObjectNode body = StrictJson.object(Stage.words(code));
    body.putObject("sealed").put(ChannelRoute.FIELD, Base64.getEncoder().encodeToString(sealed));
    return new Told(status, Map.of("Content-Type", "application/json"), body.toString());
  }

  private String header(String name) {
    return Stage.header(asked, name);
  }
}
