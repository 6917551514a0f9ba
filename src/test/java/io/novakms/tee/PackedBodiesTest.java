package io.novakms.tee;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.Aes256Gcm;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

class PackedBodiesTest {
  private final CryptoProviders crypto = CryptoProviders.available();
  private final Tee sender = new KeystoreTee(TeeKeys.generate(crypto), crypto);
  private final Tee receiver = new KeystoreTee(TeeKeys.generate(crypto), crypto);

  @Test
  void everyMessageOpensAsItWasSent() {
    Random random = new Random(1);
    for (int i = 0; i < 50; i++) {
      ObjectNode body = delta(random.ints(random.nextInt(8), 0, 3_000).toArray());

      assertThat(open(seal(body))).isEqualTo(body);
    }
  }

  @Test
  void valueTakesAThirdMoreThanItsSizeWhateverItsContent() {
    ObjectNode zeros = delta(90_000);
    ((ObjectNode) zeros.at("/data/2/1")).put("value", "00".repeat(90_000));

    assertThat(seal(delta(90_000)).toString().length())
        .isBetween(120_000, 121_000)
        .isEqualTo(seal(zeros).toString().length());
  }

  @Test
  void shortMessageKeepsItsForm() {
    assertThat(seal(delta(100)).has("packed")).isFalse();
  }

  @Test
  void messageWithTooMuchTextKeepsItsForm() {
    ObjectNode body = delta(2_000).put("padding", "x".repeat(PackedBodies.MAX_TEXT_BYTES));

    assertThat(seal(body).has("packed")).isFalse();
  }

  @Test
  void rejectsThePackedBodyOfAnotherEnvelope() {
    ObjectNode body = delta(2_000);

    assertRefused(seal(body).set("packed", seal(body).get("packed")));
    assertRefused(seal(body).without("packed"));
    assertRefused(seal(body).put("packed", "not Base64"));
  }

  @Test
  void opensTheDocumentedLayout() {
    JsonNode body = open(packedByHand("{\"a\":[{\"value_bytes\":1},{\"value_bytes\":2}]}"));

    assertThat(body).hasToString("{\"a\":[{\"value\":\"01\"},{\"value\":\"0203\"}]}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2", "4", "-1", "2147483647", "4294967299", "\"3\""})
  void rejectsALengthThatDoesNotFitTheBytes(String length) {
    assertRefused(packedByHand("{\"value_bytes\":" + length + "}"));
  }

  @Test
  void rejectsTooMuchText() {
    assertRefused(packedByHand("{\"value_bytes\":3}" + " ".repeat(PackedBodies.MAX_TEXT_BYTES)));
  }

  /** Returns an envelope with {@code text}, followed by the bytes 1, 2 and 3. */
  private ObjectNode packedByHand(String text) {
    ByteBuffer plain = ByteBuffer.allocate(4 + text.length() + 3).putInt(text.length());
    plain.put(text.getBytes(StandardCharsets.UTF_8)).put(new byte[] {1, 2, 3});
    byte[] sealed =
        new Aes256Gcm(crypto).seal(Aes256Gcm.key(new byte[32]), new byte[12], plain.array());
    return seal(JsonNodeFactory.instance.objectNode().put("packed_key", "00".repeat(32)))
        .put("packed", Base64.getEncoder().encodeToString(sealed));
  }

  private void assertRefused(ObjectNode envelope) {
    assertThatThrownBy(() -> open(envelope))
        .isInstanceOf(KmsException.class)
        .hasMessageContaining("'packed' is malformed");
  }

  private static ObjectNode delta(int... sizes) {
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    ArrayNode records = body.putObject("data").putArray("2");
    records.addObject().put("key", "gelöscht").putNull("value");
    for (int size : sizes) {
      byte[] value = new byte[size];
      new Random(size).nextBytes(value);
      records.addObject().put("key", "value_bytes").put("value", Hex.encode(value));
    }
    return body;
  }

  private ObjectNode seal(JsonNode body) {
    return envelopes(sender).sealPacked(receiver.publicKey(), body, Envelope.FIELD);
  }

  private JsonNode open(JsonNode envelope) {
    return envelopes(receiver).openPacked(sender.publicKey(), envelope).body();
  }

  private Envelopes envelopes(Tee tee) {
    return new Envelopes(tee, new ReplayGuard(crypto, 64), Optional.of(new PackedBodies(crypto)));
  }
}
