package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.KeyErased;
import io.novakms.client.NovaKmsException.KeyMissing;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.Undecided;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Format 2 and erasable keys in the fake. The conformance kit plays them with real nodes. */
class ErasableKeysTest {
  private static final byte[] DATA = {1, 2, 3};

  private final FakeKms kms = Vectors.fake(Json.object(Vectors.text("/vectors/ciphertexts.json")));
  private final NovaKms customer = kms.withErasableKey("k");

  static Stream<JsonNode> known() {
    return Vectors.cases("ciphertexts", "cases");
  }

  @ParameterizedTest
  @MethodSource("known")
  void decryptsTheKnownBytes(JsonNode known) {
    String name = known.path("erasable_key").asString();
    if (!name.isEmpty()) {
      kms.put("nova-kms/erasable/" + name, bytes(known, "stored_value"));
    }
    NovaKms reader = name.isEmpty() ? kms : kms.withErasableKey(name);

    assertThat(reader.decrypt(bytes(known, "ciphertext"), bytes(known, "associated_data")))
        .isEqualTo(bytes(known, "plaintext"));
  }

  @Test
  void rejectsEveryFlippedBitAndTruncation() {
    kms.createErasableKey("k");
    for (NovaKms cipher : List.of(kms, customer)) {
      byte[] sealed = cipher.encrypt(DATA);
      for (int bit = 0; bit < sealed.length * Byte.SIZE; bit++) {
        byte[] changed = sealed.clone();
        changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
        byte[] cut = Arrays.copyOf(sealed, bit / Byte.SIZE);

        assertThatThrownBy(() -> cipher.decrypt(changed)).isInstanceOf(Refused.class);
        assertThatThrownBy(() -> cipher.decrypt(cut)).isInstanceOf(Refused.class);
      }
    }
  }

  @Test
  void keyWorksFromItsCreationUntilItsErasure() {
    assertThatThrownBy(() -> kms.eraseKey("k")).isInstanceOf(KeyMissing.class);
    kms.createErasableKey("k");
    byte[] sealed = customer.within(NovaKms.DEADLINE).inGeneration(kms.rotate()).encrypt(DATA);
    kms.createErasableKey("k");
    assertThat(customer.decrypt(sealed, new byte[0], 1)).isEqualTo(DATA);
    assertThatThrownBy(() -> kms.decrypt(sealed)).hasMessageContaining("withErasableKey");
    kms.failNext(FakeKms.Failure.UNDECIDED);
    assertThatThrownBy(() -> customer.decrypt(sealed)).isInstanceOf(Undecided.class);

    kms.eraseKey("k");

    assertThatThrownBy(() -> kms.createErasableKey("k")).isInstanceOf(KeyErased.class);
    assertThatThrownBy(() -> customer.decrypt(sealed)).isInstanceOf(KeyErased.class);
  }

  @Test
  void keyCombinesWithAPolicyAndDoesNotApplyToSecrets() {
    Policy policy = Policy.parse("{\"policy\": 1, \"callers\": {\"min_version\": 1}}");
    kms.setSecret("token", "value", policy).createErasableKey("k");
    byte[] sealed = customer.encrypt(DATA, DATA, policy);

    assertThat(customer.decrypt(sealed, DATA, policy)).isEqualTo(DATA);
    assertThatThrownBy(() -> customer.decrypt(sealed, DATA)).isInstanceOf(Refused.class);
    assertThat(customer.secret("token", policy).text()).isEqualTo("value");
  }

  @Test
  void writesOnlyFormat2() {
    assertThat(kms.encrypt(DATA)[3]).isEqualTo((byte) 2);
    assertThat(kms.inFormat(2).encrypt(DATA)[3]).isEqualTo((byte) 2);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> kms.inFormat(1))
        .withMessageContaining("leave out inFormat");
  }

  @Test
  void rejectsAWrongFormatOrName() {
    assertThatIllegalArgumentException().isThrownBy(() -> kms.inFormat(3));
    assertThatIllegalArgumentException().isThrownBy(() -> kms.withErasableKey(""));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> kms.eraseKey(String.valueOf(Character.MIN_SURROGATE)));
  }

  private static byte[] bytes(JsonNode known, String name) {
    return Hex.decode(known.get(name).asString());
  }
}
