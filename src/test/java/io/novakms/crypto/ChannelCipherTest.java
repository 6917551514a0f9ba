package io.novakms.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.auth.ChannelRoute;
import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.bouncycastle.crypto.prng.FixedSecureRandom;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The cryptography of channels, against known answers that another library computed. */
class ChannelCipherTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  private final JsonNode vectors =
      new ObjectMapper().readTree(Path.of("src/test/resources/vectors/channels.json").toFile());
  private final JsonNode opening = vectors.get("opening");
  private final ChannelKey key = new ChannelKey(bytes(opening, "key"));
  private final ChannelCipher cipher = new ChannelCipher(CRYPTO);
  private final MlKem1024 kem = new MlKem1024(new FixedSecureRandom(bytes(opening, "kem_seed")));
  private final ChannelExchange exchange =
      new ChannelExchange(
          Wallet.parse(opening.get("caller_wallet").asString()),
          TeePublicKey.of(bytes(opening, "caller_point")),
          Wallet.parse(opening.get("node_wallet").asString()),
          TeePublicKey.of(bytes(opening, "node_point")),
          opening.get("digest").asString());

  ChannelCipherTest() throws IOException {}

  @Test
  void callerDerivesTheKnownKey() {
    ChannelKey derived =
        cipher.complete(exchange, kem, bytes(opening, "kem_ciphertext"), bytes(opening, "secret"));

    assertThat(kem.publicKey()).isEqualTo(bytes(opening, "kem_public_key"));
    assertThat(derived.forHmac()).isEqualTo(key.forHmac());
  }

  @Test
  void nodeAndCallerAgreeOnAFreshKey() {
    byte[] secret = bytes(opening, "secret");

    ChannelCipher.Accepted node = cipher.accept(exchange, kem.publicKey(), secret);

    assertThat(cipher.complete(exchange, kem, node.kemCiphertext(), secret).forHmac())
        .isEqualTo(node.key().forHmac())
        .isNotEqualTo(key.forHmac());
  }

  @Test
  void messagesAndProofsAreTheKnownOnes() {
    assertThat(vectors.get("exchanges")).hasSize(2);
    for (JsonNode known : vectors.get("exchanges")) {
      String method = known.get("method").asString();
      String path = known.get("path").asString();
      String nonce = known.get("nonce").asString();
      String time = known.get("timestamp").asString();
      byte[] body = known.at("/request/body").asString().getBytes(UTF_8);
      ChannelRoute route =
          ChannelRoute.of(method, path, body, Optional.of(known.get("ticket").asString()));

      assertThat(route.proofText(nonce, exchange.node(), time))
          .isEqualTo(known.get("proof_text").asString());
      assertKnown(known.get("request"), ChannelRoute.requestContext(method, path, nonce, time));
      assertKnown(known.get("response"), route.responseContext(known.get("status").asInt()));
    }
  }

  private void assertKnown(JsonNode message, String context) {
    byte[] plaintext = message.get("plaintext").asString().getBytes(UTF_8);
    JsonNode body = StrictJson.value(message.get("body").asString());
    byte[] sealed = Base64.getDecoder().decode(body.required(ChannelRoute.FIELD).asString());

    assertThat(repeating(bytes(message, "random")).seal(key, context, plaintext)).isEqualTo(sealed);
    assertThat(cipher.open(key, context, sealed)).isEqualTo(plaintext);
  }

  @Test
  void rejectsEveryFlippedBitEveryTruncationAndAnotherContext() {
    byte[] sealed = cipher.seal(key, "context", "{}".getBytes(UTF_8));

    for (int bit = 0; bit < 8 * sealed.length; bit++) {
      byte[] flipped = sealed.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      assertRejected("context", flipped);
      assertRejected("context", Arrays.copyOf(sealed, bit / 8));
    }
    assertRejected("other", sealed);
  }

  @Test
  void repeatedRandomNumbersGiveDifferentPlaintextsDifferentKeys() {
    byte[] first = repeating(new byte[16]).seal(key, "context", "one".getBytes(UTF_8));
    byte[] second = repeating(new byte[16]).seal(key, "context", "two".getBytes(UTF_8));

    assertThat(Arrays.copyOf(first, 16)).isNotEqualTo(Arrays.copyOf(second, 16));
  }

  @Test
  void rejectsAPublicKeyWhoseCoefficientsAreOutOfRange() {
    byte[] publicKey = kem.publicKey();
    Arrays.fill(publicKey, 0, 3, (byte) 0xff);

    assertThatThrownBy(() -> cipher.accept(exchange, publicKey, new byte[32]))
        .isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void keyIsNotInItsText() {
    assertThat(key).hasToString("ChannelKey[hidden]");
  }

  private void assertRejected(String context, byte[] sealed) {
    assertThatThrownBy(() -> cipher.open(key, context, sealed))
        .isInstanceOf(DecryptionException.class);
  }

  private static ChannelCipher repeating(byte[] random) {
    return new ChannelCipher(CRYPTO.withRandom(new FixedSecureRandom(random)));
  }

  private static byte[] bytes(JsonNode object, String field) {
    return Hex.decode(object.get(field).asString());
  }
}
