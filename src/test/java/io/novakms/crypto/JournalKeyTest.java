package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.model.AppId;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JournalKeyTest {
  private static final byte[] HEADER = "a header".getBytes(StandardCharsets.UTF_8);
  private static final byte[] TEXT = "a text".getBytes(StandardCharsets.UTF_8);
  private static final byte[] NONCE = new byte[FileCipher.NONCE_BYTES];

  private final CryptoProviders providers = Providers.portable();
  private final KeyDerivation keys = Providers.secret(1, providers).keys();
  private final FileCipher cipher = keys.journalKey().cipher(HEADER);
  private final byte[] sealed = new byte[TEXT.length + FileCipher.OVERHEAD_BYTES];

  @BeforeEach
  void seal() {
    cipher.seal(NONCE, TEXT, sealed, 0);
  }

  @Test
  void fileKeyIsTheSecondStepOfHkdfUnderTheJournalKey() {
    byte[] root = keys.derive(AppId.CLUSTER, "journal", "", 32);
    byte[] info = "file:a header".getBytes(StandardCharsets.UTF_8);
    byte[] key = new Hkdf(providers).expand(Hkdf.hmacKey(root), info, 32);
    byte[] expected = new Aes256Gcm(providers).seal(Aes256Gcm.key(key), NONCE, TEXT);
    assertThat(sealed).isEqualTo(expected);
  }

  @Test
  void whatWasSealedIsOpenedUnderTheSameHeaderAndNonceOnly() {
    assertThat(cipher.open(NONCE, sealed)).isEqualTo(TEXT);
    assertRefused(keys.journalKey().cipher("b header".getBytes(StandardCharsets.UTF_8)), sealed);
    assertRefused(Providers.secret(2, providers).keys().journalKey().cipher(HEADER), sealed);
    byte[] otherNonce = NONCE.clone();
    otherNonce[0] = 1;
    assertThatExceptionOfType(DecryptionException.class)
        .isThrownBy(() -> cipher.open(otherNonce, sealed));
  }

  @Test
  void everyFlippedBitIsRefused() {
    Flip.eachBitOf(sealed).forEach(flipped -> assertRefused(cipher, flipped));
  }

  private static void assertRefused(FileCipher cipher, byte[] sealed) {
    assertThatExceptionOfType(DecryptionException.class)
        .isThrownBy(() -> cipher.open(NONCE, sealed));
  }
}
