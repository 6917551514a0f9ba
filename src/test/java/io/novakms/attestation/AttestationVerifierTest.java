package io.novakms.attestation;

import static io.novakms.attestation.Documents.AT;
import static io.novakms.attestation.Documents.AUTHORITY;
import static io.novakms.attestation.Documents.IMAGE;
import static io.novakms.attestation.Documents.fields;
import static io.novakms.attestation.Documents.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.Capsules;
import io.novakms.model.Pcr;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.testing.ProviderOrder;
import io.novakms.testing.TestParts;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AttestationVerifierTest {
  private static final int COSE_HEADER_BYTES = 10;
  private static final int SIGNATURE_BYTES = 96;

  private final AttestationVerifier verifier = new AttestationVerifier(AUTHORITY.root());

  @Test
  void genuineDocumentSaysWhatItsEnclaveRunsAndHolds() throws AttestationException {
    Wallet wallet = new Wallet("0x" + "5a".repeat(Wallet.BYTES));
    TeePublicKey key = TeePublicKey.parse(Capsules.newIdentity().teePubkey());
    Map<String, Object> fields = with("nonce", new byte[] {1, 2, 3});
    fields.put("public_key", key.sec1());
    fields.put("user_data", utf8("{\"a\": 1, \"eth_addr\": \"" + wallet + "\"}"));
    EnclaveImage signed = IMAGE.signedBy("release");
    fields.put("pcrs", signed.registers());

    Attestation attestation = verifier.verify(AUTHORITY.document(fields));

    assertThat(attestation.measurement()).isEqualTo(IMAGE.measurement());
    assertThat(attestation.signer()).contains(signed.pcr8());
    assertThat(attestation.at()).isEqualTo(AT);
    assertThat(attestation.nonce()).hasValueSatisfying(n -> assertThat(n).containsExactly(1, 2, 3));
    assertThat(attestation.publicKey()).contains(key);
    assertThat(attestation.wallet()).contains(wallet);
  }

  @Test
  void documentIsVerifiedIfBouncyCastleIsTheFirstProvider() throws Throwable {
    byte[] document = AUTHORITY.document(fields());

    ProviderOrder.BOUNCY_CASTLE_FIRST.during(
        () -> assertThat(verifier.verify(document).at()).isEqualTo(AT));
  }

  @Test
  void whatADocumentLacksIsEmpty() throws AttestationException {
    Map<String, Object> fields = fields();
    fields.keySet().removeAll(Set.of("nonce", "public_key", "user_data"));

    for (Map<String, Object> lacking : List.of(fields, fields())) {
      Attestation attestation = verifier.verify(AUTHORITY.document(lacking));

      assertThat(attestation.signer()).isEmpty();
      assertThat(attestation.nonce()).isEmpty();
      assertThat(attestation.publicKey()).isEmpty();
      assertThat(attestation.wallet()).isEmpty();
    }
  }

  @Test
  void publicKeyIsReadFromEitherForm() throws AttestationException {
    TeePublicKey key = TeePublicKey.parse(Capsules.newIdentity().teePubkey());

    assertThat(verified(with("public_key", key.spki())).publicKey()).contains(key);
    assertThat(verified(with("public_key", utf8("of another kind"))).publicKey()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "text",
        "[]",
        "{}",
        "{\"eth_addr\": 1}",
        "{\"eth_addr\": \"0x12\"}",
        "{\"in\": {\"eth_addr\": \"0x1212121212121212121212121212121212121212\"}}",
        "{\"eth_addr\": \"0x1212121212121212121212121212121212121212\", \"eth_addr\": \"0x12\"}"
      })
  void userDataOfOtherSoftwareNamesNoWallet(String userData) throws AttestationException {
    assertThat(verified(with("user_data", utf8(userData))).wallet()).isEmpty();
  }

  @Test
  void tagAndIndefiniteLengthAreTaken() throws AttestationException {
    byte[] plain = AUTHORITY.document(fields());
    byte[] tagged = new byte[plain.length + 1];
    tagged[0] = (byte) 0xd2;
    System.arraycopy(plain, 0, tagged, 1, plain.length);
    Map<String, Object> all = fields();
    all.put("certificate", Documents.certificate(AUTHORITY));
    all.put("cabundle", Documents.authorities(AUTHORITY));
    byte[] definite = Cbor.encode(all);
    byte[] indefinite = Arrays.copyOf(definite, definite.length + 1);
    indefinite[0] = (byte) 0xbf;
    indefinite[definite.length] = (byte) 0xff;

    assertThat(verifier.verify(tagged).measurement()).isEqualTo(IMAGE.measurement());
    assertThat(verifier.verify(AUTHORITY.sign(indefinite)).measurement())
        .isEqualTo(IMAGE.measurement());
  }

  @Test
  void debugModeProvesNothing() {
    assertRefused(with("pcrs", TestParts.debugImage().registers()), "debug mode");
    for (long pcr = 0; pcr < 3; pcr++) {
      Map<Long, byte[]> registers = IMAGE.registers();
      registers.put(pcr, new byte[Pcr.BYTES]);
      assertRefused(with("pcrs", registers), "debug mode");
    }
  }

  @Test
  void documentOfAnotherRootIsRefused() {
    AttestationAuthority other =
        AttestationAuthority.create(AT.minusSeconds(1800), AT.plusSeconds(1800));

    assertRefused(other.document(fields()), other.root());
    // Beside the accepted root, the certificates of the other one lead nowhere.
    Map<String, Object> mixed = with("certificate", Documents.certificate(other));
    mixed.put("cabundle", Documents.authorities(AUTHORITY));
    assertRefused(other.document(mixed), "certificates");
    mixed.put(
        "cabundle",
        List.of(
            Documents.authorities(AUTHORITY).get(0),
            Documents.authorities(other).get(1),
            Documents.authorities(other).get(2)));
    assertRefused(other.document(mixed), "certificates");
  }

  @ParameterizedTest
  @CsvSource({"-1801", "1801"})
  void certificatesThatWereNotValidAtItsTimeAreRefused(long seconds) {
    assertRefused(with("timestamp", AT.plusSeconds(seconds).toEpochMilli()), "valid");
  }

  @Test
  void certificatesOutOfOrderAreRefused() {
    List<byte[]> right = Documents.authorities(AUTHORITY);

    assertRefused(with("cabundle", List.of(right.get(0), right.get(2), right.get(1))), "lead");
    assertRefused(with("cabundle", List.of(right.get(2), right.get(1), right.get(0))), "root");
    assertRefused(with("cabundle", right.subList(0, 2)), "lead");
    assertRefused(with("cabundle", right.subList(1, 3)), "root");
    assertRefused(with("cabundle", right.subList(0, 1)), "lead");
  }

  @Test
  void authorityCannotSignDocumentsItself() throws AttestationException {
    List<byte[]> all = Documents.authorities(AUTHORITY);
    CertificateChain chain = new CertificateChain(all.get(2), all.subList(0, 2));

    assertThatExceptionOfType(AttestationException.class)
        .isThrownBy(() -> chain.verify(AUTHORITY.root(), AT))
        .withMessageContaining("lead");
  }

  @ParameterizedTest
  @ValueSource(strings = {"timestamp", "pcrs", "digest", "certificate", "cabundle"})
  void fieldThatIsMissingOrOfAnotherTypeIsNamed(String field) {
    for (Object value : new Object[] {null, 1L << 60, "text", List.of(), List.of("a"), Map.of()}) {
      if (!(field.equals("timestamp") && value instanceof Long)) {
        assertRefused(with(field, value), field.equals("digest") ? "pcrs" : field);
      }
    }
  }

  @Test
  void registersOfAnotherLengthOrHashAreRefused() {
    assertRefused(with("pcrs", Map.of(0L, new byte[32])), "PCR 0");
    assertRefused(with("digest", "SHA256"), "pcrs");
  }

  /**
   * Every bit around the payload, one of each 40 bytes or so in it, one of each byte of the
   * signature.
   */
  @Test
  void flippedBitIsSeen() {
    byte[] document = AUTHORITY.document(fields());
    int signature = document.length - SIGNATURE_BYTES;
    Random random = new Random(33);
    for (int at = 0; at < document.length; ) {
      boolean isAround = at < COSE_HEADER_BYTES || at >= signature - 2;
      boolean isFraming = isAround && at < signature;
      for (int bit = isFraming ? 0 : random.nextInt(8); bit < 8; bit += isFraming ? 1 : 8) {
        assertFlipIsSeen(document, at, bit);
      }
      at = isAround ? at + 1 : Math.min(at + 1 + random.nextInt(80), signature - 2);
    }
  }

  /** {@link #flippedBitIsSeen} has a shorter form. */
  @Tag("soak")
  @Test
  void everyFlippedBitIsSeen() {
    byte[] document = AUTHORITY.document(fields());
    for (int at = 0; at < document.length; at++) {
      for (int bit = 0; bit < Byte.SIZE; bit++) {
        assertFlipIsSeen(document, at, bit);
      }
    }
  }

  /**
   * What an enclave signs may be anything, too: the certificates are read before they are known.
   */
  @Test
  void nonsenseIsRefusedInWordsWhoeverSignedIt() {
    Map<String, Object> fields = fields();
    fields.put("certificate", Documents.certificate(AUTHORITY));
    fields.put("cabundle", Documents.authorities(AUTHORITY));
    byte[] payload = Cbor.encode(fields);
    Random random = new Random(34);
    int refused = 0;
    for (int i = 0; i < 500; i++) {
      byte[] altered = payload.clone();
      for (int j = random.nextInt(3); j >= 0; j--) {
        altered[random.nextInt(altered.length)] = (byte) random.nextInt();
      }
      try {
        verifier.verify(AUTHORITY.sign(altered));
      } catch (AttestationException e) {
        refused++;
      }
    }

    assertThat(refused).isGreaterThan(250);
  }

  @Test
  void documentThatEndsEarlyOrGoesOnIsRefused() {
    byte[] document = AUTHORITY.document(fields());
    for (int length = 0; length < document.length; length++) {
      assertRefused(Arrays.copyOf(document, length), "");
    }
    assertRefused(Arrays.copyOf(document, document.length + 1), "after its end");
    assertRefused(new byte[AttestationVerifier.MAX_BYTES + 1], "at most 16384 bytes");
  }

  @Test
  void verifierTrustsAwsUnlessItIsTold() {
    assertThatExceptionOfType(AttestationException.class)
        .isThrownBy(() -> new AttestationVerifier().verify(AUTHORITY.document(fields())))
        .withMessageContaining("does not come from an AWS Nitro enclave");
    assertThatIllegalArgumentException().isThrownBy(() -> new AttestationVerifier("12"));
  }

  private void assertFlipIsSeen(byte[] document, int at, int bit) {
    byte[] flipped = document.clone();
    flipped[at] ^= (byte) (1 << bit);
    assertThatExceptionOfType(AttestationException.class)
        .as("bit %d of byte %d", bit, at)
        .isThrownBy(() -> verifier.verify(flipped));
  }

  private Attestation verified(Map<String, Object> fields) throws AttestationException {
    return verifier.verify(AUTHORITY.document(fields));
  }

  private void assertRefused(Map<String, Object> fields, String why) {
    assertRefused(AUTHORITY.document(fields), why);
  }

  private void assertRefused(byte[] document, String why) {
    assertThatExceptionOfType(AttestationException.class)
        .isThrownBy(() -> verifier.verify(document))
        .withMessageContaining(why);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
