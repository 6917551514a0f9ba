package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.client.NovaKmsException.InvalidCiphertext;
import io.novakms.client.NovaKmsException.Refused;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The ciphertext format, against the vectors that all clients share. */
class CiphertextsTest {
  private final FakeKms kms = Vectors.fake(Json.object(Vectors.text("/vectors/encryption.json")));

  static Stream<JsonNode> valid() {
    return Vectors.cases("encryption", "valid");
  }

  static Stream<JsonNode> invalid() {
    return Vectors.cases("encryption", "invalid");
  }

  @ParameterizedTest
  @MethodSource("valid")
  void encryptsToTheKnownBytes(JsonNode known) {
    assertThat(
            Ciphertexts.encrypt(
                bytes(known, "root_key"),
                known.get("generation").intValue(),
                bytes(known, "salt"),
                bytes(known, "plaintext"),
                bytes(known, "associated_data")))
        .isEqualTo(bytes(known, "ciphertext"));
  }

  @ParameterizedTest
  @MethodSource("valid")
  void decryptsTheKnownBytes(JsonNode known) {
    byte[] ciphertext = bytes(known, "ciphertext");
    byte[] associated = bytes(known, "associated_data");

    byte[] plaintext =
        known.has("policy")
            ? kms.decrypt(ciphertext, associated, new Policy(known.get("policy")))
            : kms.decrypt(ciphertext, associated);

    assertThat(plaintext).isEqualTo(bytes(known, "plaintext"));
  }

  @ParameterizedTest
  @MethodSource("invalid")
  void rejectsTheKnownInvalidBytes(JsonNode known) {
    assertThatThrownBy(
            () -> kms.decrypt(bytes(known, "ciphertext"), bytes(known, "associated_data")))
        .isInstanceOf(InvalidCiphertext.class);
  }

  @Test
  void rejectsEveryFlippedBit() {
    byte[] ciphertext = kms.encrypt(new byte[] {1, 2, 3});
    for (int bit = 0; bit < ciphertext.length * Byte.SIZE; bit++) {
      byte[] changed = ciphertext.clone();
      changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));

      assertThatThrownBy(() -> kms.decrypt(changed)).isInstanceOf(Refused.class);
    }
  }

  private static byte[] bytes(JsonNode known, String name) {
    return Hex.decode(known.get(name).asText());
  }
}
