package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.TeePublicKey;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.util.Strings;
import org.junit.jupiter.api.Test;

@WithBothProviders
class EnvelopeCipherTest {
  private static final byte[] NONCE = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12};
  private static final byte[] PLAINTEXT = {'{', '}'};

  private final CryptoProviders providers;
  private final P384KeyPair sender;
  private final P384KeyPair receiver;
  private final EnvelopeCipher sending;
  private final EnvelopeCipher receiving;
  private final byte[] sealed;

  EnvelopeCipherTest(CryptoProviders providers) {
    P384 p384 = new P384(providers);
    this.providers = providers;
    this.sender = p384.generate();
    this.receiver = p384.generate();
    this.sending = new EnvelopeCipher(providers, sender);
    this.receiving = new EnvelopeCipher(providers, receiver);
    this.sealed = sending.encrypt(receiver.publicKey(), NONCE, PLAINTEXT);
  }

  @Test
  void anyFlippedBitIsRefused() {
    assertThat(Flip.eachBitOf(sealed))
        .allSatisfy(altered -> assertRefused(sender.publicKey(), NONCE, altered));
    assertThat(Flip.eachBitOf(NONCE))
        .allSatisfy(altered -> assertRefused(sender.publicKey(), altered, sealed));
    assertThat(Flip.eachBitOf(sender.publicKey().spki()))
        .allSatisfy(
            altered ->
                assertThatThrownBy(() -> receiving.decrypt(TeePublicKey.of(altered), NONCE, sealed))
                    .isInstanceOfAny(IllegalArgumentException.class, DecryptionException.class));
  }

  @Test
  void onlyTheReceiverOpensIt() {
    EnvelopeCipher third = new EnvelopeCipher(providers, new P384(providers).generate());

    assertThat(receiving.decrypt(sender.publicKey(), NONCE, sealed)).isEqualTo(PLAINTEXT);
    assertThatThrownBy(() -> third.decrypt(sender.publicKey(), NONCE, sealed))
        .isInstanceOf(DecryptionException.class);
  }

  /** The expected key comes from Bouncy Castle's HKDF, with the nonce at the end of the salt. */
  @Test
  void eachNonceHasItsOwnKey() {
    byte[] agreed = new P384(providers).agree(sender, receiver.publicKey());
    ByteArrayOutputStream points = new ByteArrayOutputStream();
    Stream.of(sender.publicKey().sec1(), receiver.publicKey().sec1())
        .sorted(Arrays::compareUnsigned)
        .forEach(points::writeBytes);
    Set<SecretKey> keys = new HashSet<>();
    for (int i = 0; i < 50; i++) {
      byte[] nonce = Arrays.copyOf(new byte[] {(byte) i}, NONCE.length);
      byte[] salt = org.bouncycastle.util.Arrays.concatenate(points.toByteArray(), nonce);
      HKDFBytesGenerator hkdf = new HKDFBytesGenerator(new SHA256Digest());
      hkdf.init(new HKDFParameters(agreed, salt, Strings.toByteArray("capsule-ecdh-aes256gcm-v1")));
      byte[] bytes = new byte[32];
      hkdf.generateBytes(bytes, 0, bytes.length);
      SecretKey key = new SecretKeySpec(bytes, "AES");
      keys.add(key);

      assertThat(sending.encrypt(receiver.publicKey(), nonce, PLAINTEXT))
          .isEqualTo(new Aes256Gcm(providers).seal(key, nonce, PLAINTEXT));
    }

    assertThat(keys).hasSize(50);
  }

  @Test
  void ownEnvelopeToOneselfOpens() {
    byte[] own = sending.encrypt(sender.publicKey(), NONCE, PLAINTEXT);

    assertThat(new EnvelopeCipher(providers, sender).decrypt(sender.publicKey(), NONCE, own))
        .isEqualTo(PLAINTEXT);
  }

  @Test
  void manyThreadsShareOneObject() throws Exception {
    assertThat(Parallel.results(() -> receiving.decrypt(sender.publicKey(), NONCE, sealed)))
        .allSatisfy(opened -> assertThat(opened).isEqualTo(PLAINTEXT));
  }

  private void assertRefused(TeePublicKey from, byte[] nonce, byte[] sealed) {
    assertThatThrownBy(() -> receiving.decrypt(from, nonce, sealed))
        .isInstanceOf(DecryptionException.class);
  }
}
