package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.novakms.client.NovaKmsException.InvalidCiphertext;
import io.novakms.client.NovaKmsException.Refused;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** The ciphertext format, against the vectors that all clients share. */
class CiphertextsTest {
  private final FakeKms kms = Vectors.fake(Json.object(Vectors.text("/vectors/encryption.json")));

  static Stream<JsonNode> valid() {
    return Vectors.cases("encryption", "valid");
  }

  static Stream<JsonNode> invalid() {
    return Vectors.cases("encryption", "invalid");
  }

  @Test
  void encryptionWipesTheKey() {
    byte[] key = kms.derive("any");

    Ciphertexts.encrypt(
        key, 0, KeyInputs.of(Row.of(new byte[1]), Optional.empty()), new byte[1], new byte[0]);

    assertThat(key).containsOnly(0);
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
  void encryptionAndDecryptionAllocateLittleMoreThanTheirOutput() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    FakeKms kms = new FakeKms("seed");
    kms.decrypt(kms.encrypt(new byte[1]));
    byte[] data = new byte[16 << 20];

    long start = threads.getCurrentThreadAllocatedBytes();
    byte[] ciphertext = kms.encrypt(data);
    long between = threads.getCurrentThreadAllocatedBytes();
    byte[] plaintext = kms.decrypt(ciphertext);
    long end = threads.getCurrentThreadAllocatedBytes();

    assertThat(Arrays.equals(plaintext, data)).isTrue();
    assertThat(List.of(between - start, end - between))
        .allSatisfy(bytes -> assertThat(bytes).isLessThan(data.length * 6L / 5));
  }

  @Test
  void plaintextThatNoArrayCouldHoldEncryptedIsRefusedWithTheLimit() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Ciphertexts.checkedLength(2_147_483_586))
        .withMessageContaining("at most 2147483585 bytes");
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
    return Hex.decode(known.get(name).asString());
  }

  @Test
  void repeatedRandomBytesGiveDifferentMessagesDifferentSalts() {
    byte[] none = {};
    List<Row> rows =
        List.of(
            Row.of(new byte[] {1}),
            Row.of(new byte[] {2}),
            Row.of(new byte[] {1}, new byte[] {2}),
            Row.of(none, new byte[] {2, 1}));

    assertThat(rows.stream().map(row -> Hex.encode(KeyInputs.salt(new byte[32], row))))
        .doesNotHaveDuplicates();
  }
}
