package io.novakms.attestation;

import io.novakms.model.Hex;

/**
 * Verifies the attestation documents of AWS Nitro enclaves: that a genuine enclave, which is not in
 * debug mode, made one, and what it says. Immutable; for use by many threads.
 *
 * <p>Certificates are checked at the document's own time, since clocks differ and a leaf lives for
 * three hours only. So an old document verifies for ever: what makes one fresh is its nonce, and
 * that the caller checks, as it checks whose keys are in it.
 */
public final class AttestationVerifier {
  /** The SHA-256 of the certificate of AWS's root for Nitro enclaves. */
  private static final String AWS_ROOT =
      "641a0321a3e244efe456463195d606317ed7cdcc3c1756e09893f3c68f79bb5b";

  /** The longest document that is read; the Nitro Secure Module writes 12 KiB at most. */
  public static final int MAX_BYTES = 16 * 1024;

  private static final int SHA256_BYTES = 32;

  private final String root;

  /** Trusts AWS's root for Nitro enclaves. */
  public AttestationVerifier() {
    this(AWS_ROOT);
  }

  /**
   * Trusts another root, as development and tests do.
   *
   * @param root the SHA-256 of its certificate, in hex
   * @throws IllegalArgumentException where it is none
   */
  public AttestationVerifier(String root) {
    this.root = Hex.encode(Hex.decode(root, SHA256_BYTES));
  }

  /**
   * What {@code document} says.
   *
   * @param document COSE_Sign1 around CBOR, as {@code POST /v1/attestation} answers it
   * @throws AttestationException where it proves nothing; the message says why
   */
  public Attestation verify(byte[] document) throws AttestationException {
    if (document.length > MAX_BYTES) {
      throw new AttestationException(
          "an attestation document must have at most %s bytes, not %s"
              .formatted(MAX_BYTES, document.length));
    }
    CoseSign1 message = CoseSign1.parse(document);
    NitroPayload payload = NitroPayload.parse(message.payload());
    CertificateChain chain = new CertificateChain(payload.certificate(), payload.authorities());
    // Before the certificates, which cost four times as much.
    if (!message.isSignedBy(chain.key())) {
      throw new AttestationException("the signature of the attestation document is invalid");
    }
    chain.verify(root, payload.at());
    return payload.attestation();
  }
}
