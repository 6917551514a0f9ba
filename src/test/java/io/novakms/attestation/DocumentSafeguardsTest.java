package io.novakms.attestation;

import static io.novakms.attestation.Documents.AT;
import static io.novakms.attestation.Documents.AUTHORITY;
import static io.novakms.attestation.Documents.IMAGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.Sha256;
import io.novakms.model.Hex;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Correctly signed documents with one fault in their certificates or their structure. */
class DocumentSafeguardsTest {
  private static final X500Name ROOT = new X500Name("CN=root");

  private final AttestationVerifier verifier = new AttestationVerifier(AUTHORITY.root());

  private enum Fault {
    NONE,
    EXPIRED_ROOT,
    LEAF_IS_AN_AUTHORITY,
    LEAF_MAY_NOT_SIGN,
    LEAF_OF_ANOTHER_ALGORITHM
  }

  @Test
  void chainWithoutAFaultIsAccepted() throws Exception {
    assertThat(verifyChainWith(Fault.NONE).measurement()).isEqualTo(IMAGE.measurement());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void chainWithOneFaultIsRefused(Fault fault) {
    assertThatThrownBy(() -> verifyChainWith(fault)).isInstanceOf(AttestationException.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void messageWithAPartOfAnotherTypeOrAFifthPartIsRefused(int index) throws AttestationException {
    List<Object> parts =
        new ArrayList<>((List<?>) CborReader.read(AUTHORITY.document(Documents.fields()), 0));
    assertThat(verifier.verify(Cbor.encode(parts)).at()).isEqualTo(AT);

    if (index < parts.size()) {
      parts.remove(index);
    }
    parts.add(index, "text");

    assertRefused(Cbor.encode(parts), "COSE_Sign1");
  }

  @Test
  void valuesOfAnotherTypeAreRefused() {
    assertRefused(Cbor.encode("text"), "COSE_Sign1");
    assertRefused(AUTHORITY.sign(Cbor.encode(List.of())), "its payload");
  }

  @Test
  void signatureWithPaddedNumbersIsRefused() throws AttestationException {
    List<Object> parts =
        new ArrayList<>((List<?>) CborReader.read(AUTHORITY.document(Documents.fields()), 0));
    String signature = Hex.encode((byte[]) parts.get(3));
    parts.set(3, Hex.decode("00" + signature.substring(0, 96) + "00" + signature.substring(96)));

    assertRefused(Cbor.encode(parts), "COSE_Sign1");
  }

  @Test
  void documentWithoutPcr8HasNoSigner() throws AttestationException {
    Map<Long, byte[]> registers = IMAGE.registers();
    registers.remove(8L);

    assertThat(verifier.verify(AUTHORITY.document(Documents.with("pcrs", registers))).signer())
        .isEmpty();
  }

  @Test
  void reservedFormOfALengthIsRefused() throws AttestationException {
    assertThat(verifier.verify(withUnprotectedHeader("bb" + "00".repeat(8))).at()).isEqualTo(AT);
    assertRefused(withUnprotectedHeader("bc" + "00".repeat(16)), "a length or a number");
  }

  /** Replaces the empty map in the seventh byte, which the signature does not cover. */
  private static byte[] withUnprotectedHeader(String hex) {
    String document = Hex.encode(AUTHORITY.document(Documents.fields()));
    return Hex.decode(document.substring(0, 12) + hex + document.substring(14));
  }

  private void assertRefused(byte[] document, String why) {
    assertThatThrownBy(() -> verifier.verify(document))
        .isInstanceOf(AttestationException.class)
        .hasMessageContaining(why);
  }

  /** Certifies the key that signs {@link Documents#AUTHORITY}'s documents under a new root. */
  private static Attestation verifyChainWith(Fault fault) throws Exception {
    KeyPair rootKeys = KeyPairGenerator.getInstance("EC").generateKeyPair();
    ContentSigner issuer =
        new JcaContentSignerBuilder("SHA384withECDSA").build(rootKeys.getPrivate());
    byte[] root =
        certificate(ROOT, publicKey(rootKeys), fault == Fault.EXPIRED_ROOT ? -10 : 10)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
            .build(issuer)
            .getEncoded();
    SubjectPublicKeyInfo key =
        fault == Fault.LEAF_OF_ANOTHER_ALGORITHM
            ? publicKey(KeyPairGenerator.getInstance("Ed25519").generateKeyPair())
            : new X509CertificateHolder(Documents.certificate(AUTHORITY)).getSubjectPublicKeyInfo();
    int usage =
        fault == Fault.LEAF_MAY_NOT_SIGN ? KeyUsage.keyAgreement : KeyUsage.digitalSignature;
    byte[] leaf =
        certificate(new X500Name("CN=leaf"), key, 10)
            .addExtension(
                Extension.basicConstraints,
                true,
                new BasicConstraints(fault == Fault.LEAF_IS_AN_AUTHORITY))
            .addExtension(Extension.keyUsage, true, new KeyUsage(usage))
            .build(issuer)
            .getEncoded();
    Map<String, Object> fields = Documents.with("certificate", leaf);
    fields.put("cabundle", List.of(root));
    return new AttestationVerifier(Sha256.hexOf(root)).verify(AUTHORITY.document(fields));
  }

  private static X509v3CertificateBuilder certificate(
      X500Name subject, SubjectPublicKeyInfo key, int secondsLeft) {
    return new X509v3CertificateBuilder(
        ROOT,
        BigInteger.ONE,
        Date.from(AT.minusSeconds(60)),
        Date.from(AT.plusSeconds(secondsLeft)),
        subject,
        key);
  }

  private static SubjectPublicKeyInfo publicKey(KeyPair keys) {
    return SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded());
  }
}
