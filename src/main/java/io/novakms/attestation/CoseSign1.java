package io.novakms.attestation;

import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * A signed message (RFC 9052, section 4.2), with or without its tag. Its algorithm is ES384, and
 * its header says nothing else.
 *
 * @param payload what is signed
 * @param signature r and s, 48 bytes each
 */
@SuppressWarnings("ArrayRecordComponent")
record CoseSign1(byte[] payload, byte[] signature) {
  private static final int TAG_18 = 0xd2;
  private static final int SIGNATURE_BYTES = 96;

  /** {1: -35}: the algorithm, ES384. */
  private static final byte[] PROTECTED = {(byte) 0xa1, 1, 0x38, 34};

  /** Reads a message; its signature is not verified yet. */
  static CoseSign1 parse(byte[] bytes) throws AttestationException {
    boolean tagged = bytes.length > 0 && (bytes[0] & 0xff) == TAG_18;
    if (CborReader.read(bytes, tagged ? 1 : 0) instanceof List<?> parts
        && parts.size() == 4
        && parts.get(0) instanceof byte[] header
        && parts.get(1) instanceof Map<?, ?>
        && parts.get(2) instanceof byte[] payload
        && parts.get(3) instanceof byte[] signature
        && signature.length == SIGNATURE_BYTES
        && Arrays.equals(header, PROTECTED)) {
      return new CoseSign1(payload, signature);
    }
    throw new AttestationException(
        "this is not an attestation document: it must be COSE_Sign1 with the algorithm ES384");
  }

  /** Whether {@code key} signed it. */
  boolean isSignedBy(PublicKey key) {
    try {
      Signature verifier = Signature.getInstance("SHA384withECDSAinP1363Format", "SunEC");
      verifier.initVerify(key);
      // The Sig_structure (RFC 9052, section 4.4), without external data.
      verifier.update(Cbor.encode(List.of("Signature1", PROTECTED, new byte[0], payload)));
      return verifier.verify(signature);
    } catch (GeneralSecurityException e) {
      // The key is of another kind, or r or s is out of range.
      return false;
    }
  }
}
