package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.util.test.FixedSecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A channel's key and bodies are those of the known answers. */
class ChannelVectorsTest {
  private static final JsonNode OPENING =
      Json.object(Vectors.text("/vectors/channels.json")).get("opening");

  private final ChannelCipher cipher = opened(3600).cipher();

  static Stream<JsonNode> messages() {
    return Vectors.cases("channels", "exchanges")
        .flatMap(exchange -> Stream.of(exchange.get("request"), exchange.get("response")));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("messages")
  void bodyIsTheKnownOne(JsonNode known) {
    String context = known.get("context").asString();
    String plaintext = known.get("plaintext").asString();

    ObjectNode body = cipher.seal(context, plaintext, Hex.decode(known.get("random").asString()));

    assertThat(body).hasToString(known.get("body").asString());
    assertThat(cipher.open(context, body)).isEqualTo(plaintext);
  }

  @Test
  void damagedOrShortenedBodyDoesNotOpen() {
    byte[] sealed = bytes(cipher.seal("c", "text", new byte[16]));
    for (int i = 0; i < sealed.length; i++) {
      byte[] flipped = sealed.clone();
      flipped[i] ^= 1;
      for (byte[] changed : List.of(flipped, Arrays.copyOf(sealed, i))) {
        ObjectNode body = Json.object().put("in_channel", base64(changed));

        assertThatIllegalArgumentException().isThrownBy(() -> cipher.open("c", body));
      }
    }
  }

  @Test
  void repeatedRandomNumbersGiveAnotherPlaintextAnotherKey() {
    byte[] first = bytes(cipher.seal("c", "pay 1", new byte[16]));
    byte[] second = bytes(cipher.seal("c", "pay 2", new byte[16]));

    assertThat(Arrays.copyOf(first, 16)).isNotEqualTo(Arrays.copyOf(second, 16));
  }

  @Test
  void channelIsRenewedWithinAnHourWhateverLifetimeTheNodeNames() {
    assertThat(opened(86_400).renewal().left()).isLessThan(Duration.ofHours(1));
  }

  private static Channel opened(int seconds) {
    ChannelOffer offer = new ChannelOffer(new FixedSecureRandom(known("kem_seed", "secret")));
    ObjectNode response = Json.object().put("kem_ciphertext", base64(known("kem_ciphertext")));
    response.put("ticket", "t").put("channels", "c").put("expires_in_seconds", seconds);
    byte[] parties = known("caller_wallet", "caller_point", "node_wallet", "node_point");
    return offer.accepted(response, parties, OPENING.get("digest").asString());
  }

  private static byte[] known(String... names) {
    return TeeKeys.concat(
        Stream.of(names)
            .map(name -> Hex.decode(OPENING.get(name).asString()))
            .toArray(byte[][]::new));
  }

  private static byte[] bytes(JsonNode body) {
    return Base64.getDecoder().decode(body.get("in_channel").asString());
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
