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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
}
