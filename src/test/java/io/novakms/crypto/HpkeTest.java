package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.Hex;
import io.novakms.model.HybridPublicKey;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class HpkeTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final byte[] INFO = {1, 2, 3};
  private static final byte[] SECRET = Hex.decode("5a".repeat(32));

  private final JsonNode vectors;
  private final Hpke hpke = new Hpke(CRYPTO);
  private final HybridKeyPair keys = hpke.generate();

  HpkeTest() throws IOException {
    vectors = new ObjectMapper().readTree(Path.of("src/test/resources/vectors/hpke.json").toFile());
  }

  @Test
  void publishedSeedGivesThePublishedKey() {
    assertThat(publishedKeys().publicKey().bytes()).isEqualTo(bytes("/published/pkRm"));
  }

  @Test
  void opensThePublishedMessage() {
    byte[] opened =
        hpke.open(
            publishedKeys(),
            bytes("/published/info"),
            bytes("/published/enc"),
            bytes("/published/aad"),
            bytes("/published/ct"));

    assertThat(opened).isEqualTo(bytes("/published/pt"));
  }

  @Test
  void publishedRandomnessGivesThePublishedEncapsulationAndTheMessageThatPythonOpened() {
    SecureRandom fixed =
        new SecureRandom() {
          private static final long serialVersionUID = 1L;

          @Override
          public void nextBytes(byte[] target) {
            System.arraycopy(bytes("/published/ikmE"), 0, target, 0, target.length);
          }
        };

    HybridBox box =
        new Hpke(CRYPTO.withRandom(fixed))
            .seal(publishedKeys().publicKey(), bytes("/published/info"), SECRET);

    assertThat(box.enc()).isEqualTo(bytes("/published/enc"));
    assertThat(box.ciphertext()).isEqualTo(bytes("/opened_by_python/ct"));
  }

  @Test
  void opensWhatPythonSealed() {
    HybridBox box = new HybridBox(bytes("/sealed_by_python/enc"), bytes("/sealed_by_python/ct"));

    assertThat(hpke.open(publishedKeys(), bytes("/published/info"), box)).isEqualTo(SECRET);
  }

  @Test
  void opensOnlyWithTheSameKeyAndInfo() {
    HybridBox box = HybridBox.parse(hpke.seal(keys.publicKey(), INFO, SECRET).toJson());

    assertThat(hpke.open(keys, INFO, box)).isEqualTo(SECRET);
    assertThatThrownBy(() -> hpke.open(keys, new byte[0], box))
        .isInstanceOf(DecryptionException.class);
    assertThatThrownBy(() -> hpke.open(hpke.generate(), INFO, box))
        .isInstanceOf(DecryptionException.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1567, 1568, 1664, 1665, 1712})
  void changedBitIsRefusedInEveryPart(int position) {
    HybridBox box = hpke.seal(keys.publicKey(), INFO, SECRET);
    (position < HybridPublicKey.BYTES ? box.enc() : box.ciphertext())
            [position % HybridPublicKey.BYTES] ^=
        1;

    assertThatThrownBy(() -> hpke.open(keys, INFO, HybridBox.parse(box.toJson())))
        .isInstanceOfAny(DecryptionException.class, IllegalArgumentException.class);
  }

  @Test
  void destroyedKeyOpensNothing() {
    HybridBox box = hpke.seal(keys.publicKey(), INFO, SECRET);

    keys.destroy();

    assertThat(keys.isDestroyed()).isTrue();
    assertThatThrownBy(() -> hpke.open(keys, INFO, box)).isInstanceOf(DecryptionException.class);
  }

  @Test
  void invalidPublicKeysCannotBeBuilt() {
    byte[] valid = keys.publicKey().bytes();
    byte[] largeFirst = valid.clone();
    largeFirst[1] |= 0x0f;
    byte[] largeLast = valid.clone();
    largeLast[1535] = (byte) 0xff;
    byte[] offCurve = valid.clone();
    offCurve[valid.length - 1] ^= 1;

    for (byte[] invalid :
        new byte[][] {largeFirst, largeLast, offCurve, Arrays.copyOf(valid, valid.length + 1)}) {
      assertThatThrownBy(() -> HybridPublicKey.of(invalid))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  private HybridKeyPair publishedKeys() {
    return hpke.importSeed(bytes("/published/skRm"));
  }

  private byte[] bytes(String pointer) {
    return Hex.decode(vectors.at(pointer).stringValue(null));
  }
}
