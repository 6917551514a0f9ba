package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.Base64Url;
import io.novakms.model.TeePublicKey;
import io.novakms.testing.Members;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** The checks of the lengths, points and keys in a hybrid exchange. */
class HybridSafeguardsTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  private final Hpke hpke = new Hpke(CRYPTO);
  private final HybridBox box = hpke.seal(hpke.generate().publicKey(), new byte[0], new byte[32]);
  private final TeePublicKey point = box.ephemeralPublicKey();
  private final ChannelCipher cipher = new ChannelCipher(CRYPTO);
  private final MlKem1024 kem = new MlKem1024(CRYPTO.random());
  private final byte[] secret = new byte[ChannelCipher.SECRET_BYTES];
  private final ChannelExchange exchange =
      new ChannelExchange(Members.wallet(1), point, Members.wallet(2), point, "00".repeat(32));

  @ParameterizedTest
  @ValueSource(ints = {0, 31, 33})
  void openingRejectsASecretOfAnotherLength(int length) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> cipher.accept(exchange, kem.publicKey(), new byte[length]));
  }

  @ParameterizedTest
  @ValueSource(ints = {1567, 1569})
  void openingRejectsAPublicKeyOfAnotherLength(int length) {
    byte[] publicKey = Arrays.copyOf(kem.publicKey(), length);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> cipher.accept(exchange, publicKey, secret))
        .withMessageContaining("1568 bytes");
  }

  @ParameterizedTest
  @ValueSource(ints = {1567, 1569})
  void callerRejectsACiphertextOfAnotherLength(int length) {
    byte[] valid = cipher.accept(exchange, kem.publicKey(), secret).kemCiphertext();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> cipher.complete(exchange, kem, Arrays.copyOf(valid, length), secret))
        .withMessageContaining("1568 bytes");
  }

  @ParameterizedTest
  @ValueSource(ints = {16, 47, 49})
  void boxRejectsACiphertextThatHoldsNoWholeSecret(int length) {
    ObjectNode json = box.toJson().put("ciphertext", Base64Url.encode(new byte[length]));

    assertThatIllegalArgumentException().isThrownBy(() -> HybridBox.parse(json));
  }

  @Test
  void boxRejectsAPointThatIsNotOnTheCurve() {
    byte[] enc = box.enc().clone();
    enc[enc.length - 1] ^= 1;
    ObjectNode json = box.toJson().put("enc", Base64Url.encode(enc));

    assertThatIllegalArgumentException().isThrownBy(() -> HybridBox.parse(json));
  }

  /** Anyone can seal for the seed of zeros, which is all that remains of a destroyed key. */
  @Test
  void destroyedKeyDoesNotActAsTheKeyOfAZeroSeed() {
    HybridKeyPair keys = hpke.generate();
    HybridBox forged = hpke.seal(hpke.importSeed(new byte[32]).publicKey(), new byte[0], secret);

    keys.destroy();

    assertThatThrownBy(() -> hpke.open(keys, new byte[0], forged))
        .isInstanceOf(DecryptionException.class);
  }
}
