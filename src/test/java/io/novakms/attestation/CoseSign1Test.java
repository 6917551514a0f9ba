package io.novakms.attestation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Hex;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The signed bytes, written out by hand, because the emulator has the verifier's encoder. */
class CoseSign1Test {
  /** An array of four: "Signature1", the header {1: -35}, and no external data (RFC 9052, 4.4). */
  private static final String BEFORE_PAYLOAD =
      "84" + "6a5369676e617475726531" + "44a1013822" + "40";

  @ParameterizedTest
  @CsvSource({"0, 40", "23, 57", "24, 5818", "255, 58ff", "256, 590100", "16384, 594000"})
  void signatureCoversTheStructureOfTheRfc(int length, String head)
      throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC", "SunEC");
    generator.initialize(new ECGenParameterSpec("secp384r1"));
    KeyPair keys = generator.generateKeyPair();
    byte[] payload = new byte[length];
    Signature signer = Signature.getInstance("SHA384withECDSAinP1363Format", "SunEC");
    signer.initSign(keys.getPrivate());
    signer.update(Hex.decode(BEFORE_PAYLOAD + head));
    signer.update(payload);

    assertThat(new CoseSign1(payload, signer.sign()).isSignedBy(keys.getPublic())).isTrue();
  }
}
