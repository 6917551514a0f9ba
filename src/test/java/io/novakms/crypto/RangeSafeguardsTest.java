package io.novakms.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.model.TeePublicKey;
import java.io.IOException;
import java.math.BigInteger;
import java.util.Arrays;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Values from other parties are refused if a single field is out of range. */
class RangeSafeguardsTest {
  private final P384 p384 = new P384(CryptoProviders.available());

  @ParameterizedTest
  @CsvSource({"0, 0, false", "1, 0, true", "2, 1, true", "2, 2, false", "3, 0, false"})
  void onlyKnownFormatsHaveAHeader(byte format, byte flag, boolean isKnown) {
    byte[] ciphertext = Arrays.copyOf(new byte[] {'N', 'K', 'E', format, 0, flag}, 64);

    assertThat(CiphertextHeader.of(ciphertext).isPresent()).isEqualTo(isKnown);
  }

  @ParameterizedTest
  @CsvSource({"11, 48", "12, 49"})
  void sealedSecretOfAnotherLengthIsRefused(int nonce, int ciphertext) {
    TeePublicKey key = p384.generate().publicKey();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new SealedSecret(key, new byte[nonce], new byte[ciphertext]));
  }

  @ParameterizedTest
  @CsvSource({"65, 1, 1, 0", "64, 0, 1, 0", "64, 1, 0, 0", "64, 1, 1, -1", "64, 1, 1, 2"})
  void signatureWithOneWrongFieldIsRefused(int length, byte r, byte s, int parity) {
    byte[] rs = new byte[length];
    rs[31] = r;
    rs[63] = s;

    assertThatIllegalArgumentException().isThrownBy(() -> new WalletSignature(rs, parity));
  }

  @Test
  void privateKeyAboveTheOrderOfTheCurveIsRefused() throws IOException {
    AlgorithmIdentifier curve =
        new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, SECObjectIdentifiers.secp384r1);
    BigInteger scalar = BigInteger.TWO.pow(384).subtract(BigInteger.ONE);
    byte[] pkcs8 = new PrivateKeyInfo(curve, new ECPrivateKey(384, scalar)).getEncoded();

    assertThatIllegalArgumentException().isThrownBy(() -> p384.importPkcs8(pkcs8));
  }

  @Test
  void privateKeyOfAnotherCurveIsRefused() throws IOException {
    AlgorithmIdentifier curve =
        new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, SECObjectIdentifiers.secp256r1);
    byte[] pkcs8 = new PrivateKeyInfo(curve, new ECPrivateKey(256, BigInteger.TEN)).getEncoded();

    assertThatIllegalArgumentException().isThrownBy(() -> p384.importPkcs8(pkcs8));
  }

  /** With R = G and s = 1, the hash 1 recovers to (G - G) / r, which is not a key. */
  @ParameterizedTest
  @MethodSource("io.novakms.crypto.Providers#both")
  void signatureThatRecoversToThePointAtInfinityIsRefused(CryptoProviders providers) {
    byte[] hash = new byte[32];
    hash[31] = 1;

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Eip191(providers).recover(hash, signatureOfTheGenerator()));
  }

  @ParameterizedTest
  @MethodSource("io.novakms.crypto.Providers#both")
  void signatureOfAHashOfAnotherLengthIsRefused(CryptoProviders providers) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Eip191(providers).recover(new byte[33], signatureOfTheGenerator()))
        .withMessageContaining("32 bytes");
  }

  @ParameterizedTest
  @CsvSource({"31", "33"})
  void walletKeyOfAnotherLengthIsRefused(int length) {
    byte[] key = new byte[length];
    key[length - 1] = 1;

    assertThatIllegalArgumentException()
        .isThrownBy(() -> WalletKey.of(key, Providers.portable()))
        .withMessageContaining("a wallet's key must be 32 bytes");
  }

  private static WalletSignature signatureOfTheGenerator() {
    byte[] x = CustomNamedCurves.getByName("secp256k1").getG().getAffineXCoord().getEncoded();
    byte[] rs = Arrays.copyOf(x, 64);
    rs[63] = 1;
    return new WalletSignature(rs, 0);
  }
}
