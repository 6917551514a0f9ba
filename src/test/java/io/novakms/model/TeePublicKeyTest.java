package io.novakms.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.crypto.Flip;
import java.math.BigInteger;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class TeePublicKeyTest {
  // The generator of P-384: SEC 2, section 2.5.1.
  private static final String GENERATOR =
      "04aa87ca22be8b05378eb1c71ef320ad746e1d3b628ba79b9859f741e082542a385502f25dbf55296c3a545e3872"
          + "760ab73617de4a96262c6f5d9e98bf9292dc29f8f41dbd289a147ce9da3113b5f0b8c00a60b1ce1d7e819d7a"
          + "431d7c90ea0e5f";
  private static final String SPKI_HEAD = "3076301006072a8648ce3d020106052b81040022036200";
  // The prime of its field.
  private static final BigInteger P =
      new BigInteger(
          "fffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffeffffffff0000000000000000"
              + "ffffffff",
          16);

  private final TeePublicKey known = TeePublicKey.parse(GENERATOR);

  @Test
  void bothFormsAreOneKey() {
    TeePublicKey bare = TeePublicKey.parse(GENERATOR);
    TeePublicKey wrapped = TeePublicKey.parse("0x" + (SPKI_HEAD + GENERATOR).toUpperCase());

    assertThat(bare).isEqualTo(wrapped).hasSameHashCodeAs(wrapped);
    assertThat(bare.hex()).isEqualTo(SPKI_HEAD + GENERATOR);
    assertThat(Hex.encode(bare.sec1())).isEqualTo(GENERATOR);
  }

  @Test
  void everyFlippedBitIsNoKeyOrAnotherOne() {
    for (byte[] flipped : Flip.eachBitOf(known.spki()).toList()) {

      assertThatIllegalArgumentException().isThrownBy(() -> TeePublicKey.of(flipped));
    }
  }

  @Test
  void knownKeyIsFoundAgainInEitherForm() {
    assertThat(TeePublicKey.parse(GENERATOR, known)).isSameAs(known);
    assertThat(TeePublicKey.parse("0x" + SPKI_HEAD + GENERATOR.toUpperCase(), known))
        .isSameAs(known);
  }

  @Test
  void whatIsNotTheKnownKeyIsCheckedLikeAnyOther() {
    BigInteger y = P.subtract(new BigInteger(GENERATOR.substring(98), 16));
    TeePublicKey other = TeePublicKey.parse(GENERATOR.substring(0, 98) + String.format("%096x", y));
    assertThat(TeePublicKey.parse(other.hex(), known)).isEqualTo(other).isNotEqualTo(known);
    for (byte[] flipped : Flip.eachBitOf(known.sec1()).toList()) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> TeePublicKey.parse(Hex.encode(flipped), known));
    }
    assertThatIllegalArgumentException().isThrownBy(() -> TeePublicKey.parse("", known));
    assertThatIllegalArgumentException().isThrownBy(() -> TeePublicKey.parse(null, known));
  }

  @Test
  void pointOffTheCurveIsRefused() {
    byte[] point = Hex.decode(GENERATOR);
    Arrays.fill(point, 1, point.length, (byte) 0);

    assertThatIllegalArgumentException().isThrownBy(() -> TeePublicKey.of(point));
  }

  @Test
  void coordinateBeyondTheFieldIsRefusedEvenWhereItIsOnTheCurveModuloThePrime() {
    // x = 0 is on the curve: y is a square root of b. Writing x as the prime itself must not help.
    BigInteger b =
        new BigInteger(
            "b3312fa7e23ee7e4988e056be3f82d19181d9c6efe8141120314088f5013875ac656398d8a2ed19d2a85c8ed"
                + "d3ec2aef",
            16);
    BigInteger y = b.modPow(P.add(BigInteger.ONE).shiftRight(2), P);
    assertThat(y.multiply(y).mod(P)).isEqualTo(b);
    String tail = String.format("%096x", y);

    assertThat(TeePublicKey.parse("04" + "0".repeat(96) + tail)).isNotNull();
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TeePublicKey.parse("04" + String.format("%096x", P) + tail));
  }

  @Test
  void otherLengthsAndCompressedPointsAreRefused() {
    for (int length : new int[] {0, 1, 49, 96, 98, 119, 121, 4096}) {
      assertThatIllegalArgumentException().isThrownBy(() -> TeePublicKey.of(new byte[length]));
    }
    assertThatIllegalArgumentException()
        .isThrownBy(() -> TeePublicKey.parse("02" + GENERATOR.substring(2)));
    assertThatIllegalArgumentException().isThrownBy(() -> TeePublicKey.of(null));
  }

  @Test
  void changingACopyChangesNoKey() {
    TeePublicKey key = TeePublicKey.parse(GENERATOR);
    key.spki()[40] ^= 1;
    key.sec1()[40] ^= 1;

    assertThat(Hex.encode(key.sec1())).isEqualTo(GENERATOR);
  }
}
