package io.novakms.attestation;

import io.novakms.crypto.Keccak;
import io.novakms.model.Hex;
import io.novakms.model.Measurement;
import io.novakms.model.Pcr;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.time.Instant;
import java.util.Optional;

/**
 * What a verified document says. It is as fresh as its nonce: whoever asked for a proof compares
 * that, and the keys, with what they expect.
 *
 * @param measurement the image that runs in the enclave
 * @param signer PCR 8: the SHA-384 of the certificate that the image is signed with; empty where it
 *     is not signed
 * @param at when the document was made, by the clock of the enclave's host
 * @param nonce what the caller of the enclave's API chose; empty where there is none
 * @param publicKey the P-384 key in {@code public_key}, if any. An outsider can choose it, so it
 *     counts only with the wallet's signature of an {@link EnclaveKey}
 * @param wallet {@code eth_addr} of {@code user_data}, which the Capsule API always sets to the
 *     enclave's wallet; empty where there is none
 */
public record Attestation(
    Measurement measurement,
    Optional<Pcr> signer,
    Instant at,
    Optional<byte[]> nonce,
    Optional<TeePublicKey> publicKey,
    Optional<Wallet> wallet) {
  /** Copies the nonce. */
  public Attestation {
    nonce = nonce.map(byte[]::clone);
  }

  /** A copy of the nonce. */
  @Override
  public Optional<byte[]> nonce() {
    return nonce.map(byte[]::clone);
  }

  /** Returns the registry's {@code codeMeasurement} of {@code image}: keccak256 of its PCRs. */
  public static byte[] codeMeasurement(Measurement image) {
    return Keccak.hash(Hex.decode(image.toString().replace(":", "")));
  }
}
