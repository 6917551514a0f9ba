package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.sync.Replica;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SyntheticNonceTest {
  private final StoredValues values = Replica.VALUES;

  @Test
  void sameRequestGivesTheSameValueWhichOpensAsUsual() {
    byte[] stored = seal(1, "value", "request");

    assertThat(seal(1, "value", "request")).isEqualTo(stored);
    assertThat(values.open(key(1), stored)).isEqualTo(bytes("value"));
  }

  @Test
  void nonceDiffersIfTheKeyThePlaintextOrTheRequestDoes() {
    List<String> nonces =
        Stream.of(
                seal(1, "value", "request"),
                seal(2, "value", "request"),
                seal(1, "other", "request"),
                seal(1, "value", "another"),
                seal(1, "tvalue", "reques"))
            .map(stored -> Arrays.toString(Arrays.copyOf(stored, Aes256Gcm.NONCE_BYTES)))
            .toList();

    assertThat(nonces).doesNotHaveDuplicates();
  }

  private byte[] seal(int key, String plaintext, String request) {
    return values.seal(key(key), bytes(plaintext), bytes(request));
  }

  private static DataKey key(int number) {
    byte[] bytes = new byte[Aes256Gcm.KEY_BYTES];
    bytes[0] = (byte) number;
    return new DataKey(bytes, Optional::empty);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
