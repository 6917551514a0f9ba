package io.novakms.tee;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.EnvelopeCipher;
import io.novakms.crypto.Flip;
import io.novakms.crypto.P384;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.Parallel;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.SignatureException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.crypto.Hash;
import org.web3j.crypto.SignedRawTransaction;
import org.web3j.crypto.TransactionDecoder;
import org.web3j.crypto.transaction.type.Transaction1559;

/** What every {@link Tee} does, whatever is behind it. */
abstract class TeeContractTest {
  private static final CryptoProviders PROVIDERS = CryptoProviders.available();
  private static final byte[] NONCE = Hex.decode("000102030405060708090a0b");

  private final P384KeyPair other = new P384(PROVIDERS).generate();
  private final EnvelopeCipher others = new EnvelopeCipher(PROVIDERS, other);

  /** The TEE under test. */
  abstract Tee tee();

  @Test
  void identityIsConstant() {
    assertThat(tee().wallet()).isEqualTo(tee().wallet());
    assertThat(tee().publicKey()).isEqualTo(tee().publicKey());
  }

  @ParameterizedTest
  @ValueSource(strings = {" ", "NovaKMS:Auth:abc:0x00:1", "подпись 鍵 \uD83D\uDD11", "line\nline"})
  void signatureNamesTheWallet(String message) {
    String signature = tee().sign(message);

    assertThat(signature).matches("0x[0-9a-f]{128}(00|01)");
    assertThat(new Eip191(PROVIDERS).recover(message, signature)).isEqualTo(tee().wallet());
  }

  @ParameterizedTest
  @MethodSource("transactions")
  void signedTransactionIsTheOneAskedForAndFromTheWallet(UnsignedTransaction asked)
      throws SignatureException {
    SignedTransaction signed = tee().signTransaction(asked);

    SignedRawTransaction raw =
        (SignedRawTransaction) TransactionDecoder.decode(signed.rawTransaction());
    Transaction1559 got = (Transaction1559) raw.getTransaction();
    assertThat(raw.getFrom()).isEqualTo(tee().wallet().address());
    assertThat(got.getChainId()).isEqualTo(asked.chainId());
    assertThat(got.getNonce()).isEqualTo(asked.nonce());
    assertThat(got.getMaxPriorityFeePerGas()).isEqualTo(asked.maxPriorityFeePerGas());
    assertThat(got.getMaxFeePerGas()).isEqualTo(asked.maxFeePerGas());
    assertThat(got.getGasLimit()).isEqualTo(asked.gasLimit());
    assertThat(got.getTo()).isEqualTo(asked.to().address());
    assertThat(got.getValue()).isEqualTo(asked.value());
    assertThat(Hex.decode(got.getData())).isEqualTo(asked.data());
    assertThat(signed.transactionHash()).isEqualTo(Hash.sha3(signed.rawTransaction()));
  }

  static Stream<UnsignedTransaction> transactions() {
    Wallet to = Wallet.parse("00000000000000000000000000000000000000ff");
    return Stream.of(
        transaction(31337, 0, 0, 0, 21000, to, 0, new byte[0]),
        transaction(1, 127, 128, 255, 256, to, 1, new byte[] {0}),
        transaction(1, 128, 1, 1, 1, to, 0, new byte[] {(byte) 0x80}),
        transaction(Long.MAX_VALUE, 1, 2, 3, 4, to, Long.MAX_VALUE, new byte[36]),
        transaction(5, 1, 2, 3, 4, to, 5, new byte[55]),
        transaction(5, 1, 2, 3, 4, to, 5, new byte[56]),
        transaction(5, 1, 2, 3, 4, to, 5, new byte[70_000]));
  }

  static UnsignedTransaction transaction(
      long chain, long nonce, long tip, long fee, long gas, Wallet to, long wei, byte[] data) {
    return new UnsignedTransaction(
        chain, big(nonce), big(tip), big(fee), big(gas), to, big(wei), data);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 12, 31, 32, 33, 100})
  void randomBytesAreAsManyAsAskedForAndNeverTheSame(int length) {
    byte[] random = tee().random(length);

    assertThat(random).hasSize(length);
    if (length >= 12) {
      assertThat(tee().random(length)).isNotEqualTo(random);
    }
  }

  @ParameterizedTest
  @MethodSource("plaintexts")
  void receiverDecryptsWhatTheTeeEncrypted(String plaintext) {
    EncryptedPayload sealed = tee().encrypt(other.publicKey(), plaintext);

    assertThat(others.decrypt(tee().publicKey(), sealed.nonce(), sealed.ciphertext()))
        .isEqualTo(utf8(plaintext));
  }

  @ParameterizedTest
  @MethodSource("plaintexts")
  void teeDecryptsWhatASenderEncrypted(String plaintext) {
    assertThat(tee().decrypt(other.publicKey(), sealedByOther(plaintext))).isEqualTo(plaintext);
  }

  static Stream<String> plaintexts() {
    return Stream.of(
        "", "{}", "{\"key\":\"ключ 鍵 \uD83D\uDD11\"}", "\u0000\u001f\"\\", "x".repeat(3_000_000));
  }

  @Test
  void everyEncryptionHasItsOwnNonce() {
    Set<String> nonces = new HashSet<>();
    for (int i = 0; i < 100; i++) {
      nonces.add(Hex.encode(tee().encrypt(other.publicKey(), "{}").nonce()));
    }

    assertThat(nonces).hasSize(100);
  }

  @Test
  void anyFlippedBitOfNonceOrCiphertextIsRefused() {
    EncryptedPayload sealed = sealedByOther("{\"a\":1}");

    for (byte[] nonce : Flip.eachBitOf(NONCE).toList()) {
      assertRefused(other.publicKey(), new EncryptedPayload(nonce, sealed.ciphertext()));
    }
    for (byte[] ciphertext : Flip.eachBitOf(sealed.ciphertext()).toList()) {
      assertRefused(other.publicKey(), new EncryptedPayload(NONCE, ciphertext));
    }
    assertThat(tee().decrypt(other.publicKey(), sealed)).isEqualTo("{\"a\":1}");
  }

  @Test
  void anotherSendersKeyIsRefused() {
    TeePublicKey third = new P384(PROVIDERS).generate().publicKey();

    assertRefused(third, sealedByOther("{}"));
  }

  @Test
  void repeatedNonceOfOneSenderIsRefused() {
    EncryptedPayload sealed = sealedByOther("{}");
    tee().decrypt(other.publicKey(), sealed);

    assertRefused(other.publicKey(), sealed);
  }

  @Test
  void sameNonceOfAnotherSenderIsAccepted() {
    P384KeyPair third = new P384(PROVIDERS).generate();
    byte[] ciphertext =
        new EnvelopeCipher(PROVIDERS, third).encrypt(tee().publicKey(), NONCE, utf8("{}"));
    tee().decrypt(other.publicKey(), sealedByOther("{}"));

    assertThat(tee().decrypt(third.publicKey(), new EncryptedPayload(NONCE, ciphertext)))
        .isEqualTo("{}");
  }

  @Test
  void manyThreadsShareOneTee() throws Exception {
    AtomicInteger messages = new AtomicInteger();
    for (int round = 0; round < 8; round++) {
      assertThat(Parallel.once(() -> signsAndSealsRightly("message " + messages.getAndIncrement())))
          .containsOnly(true);
    }
  }

  private boolean signsAndSealsRightly(String text) {
    EncryptedPayload sealed = tee().encrypt(other.publicKey(), text);
    byte[] opened = others.decrypt(tee().publicKey(), sealed.nonce(), sealed.ciphertext());
    Wallet signer = new Eip191(PROVIDERS).recover(text, tee().sign(text));
    return new String(opened, StandardCharsets.UTF_8).equals(text) && signer.equals(tee().wallet());
  }

  private void assertRefused(TeePublicKey sender, EncryptedPayload sealed) {
    assertRefusedAs(KmsException.Kind.BAD_REQUEST, () -> tee().decrypt(sender, sealed));
  }

  private EncryptedPayload sealedByOther(String plaintext) {
    return new EncryptedPayload(NONCE, others.encrypt(tee().publicKey(), NONCE, utf8(plaintext)));
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static BigInteger big(long value) {
    return BigInteger.valueOf(value);
  }
}
