package io.novakms.attestation;

import io.novakms.crypto.Eip191;
import io.novakms.crypto.Sha256;
import io.novakms.model.Hex;
import io.novakms.model.HybridPublicKey;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;

/**
 * A statement by which an enclave's wallet claims a public key, signed with EIP-191.
 *
 * <p>Anyone can obtain a genuine document with a {@code public_key} of their choice from an
 * enclave's public attestation route. A document therefore proves only the image and the wallet,
 * and a key belongs to the enclave only if that wallet has signed it.
 *
 * @param text the text that is signed
 */
public record EnclaveKey(String text) {
  /** The response header of {@code /.well-known/attestation} that has the node's signature. */
  public static final String HEADER = "X-KMS-Key-Signature";

  /** Returns the statement for the teePubkey of a node or an app. */
  public static EnclaveKey registered(TeePublicKey key) {
    return new EnclaveKey("NovaKMS:EnclaveKey:" + Sha256.hexOf(key.spki()));
  }

  /** Returns the statement for the key of one handover, whose document has {@code nonce}. */
  public static EnclaveKey ofHandover(byte[] nonce, TeePublicKey key) {
    return new EnclaveKey(
        "NovaKMS:HandoverKey:" + Hex.encode(nonce) + ":" + Sha256.hexOf(key.spki()));
  }

  /** Returns the statement for the hybrid key of the request with this proof and P-384 key. */
  public static EnclaveKey ofHybridHandover(
      String proof, TeePublicKey key, HybridPublicKey hybrid) {
    String request = Sha256.hexOf(proof);
    return new EnclaveKey("NovaKMS:HybridHandoverKey:" + request + ":" + hashes(key, hybrid));
  }

  /** Returns the statement for the key that receives shares at the node with {@code teePubkey}. */
  public static EnclaveKey ofShares(TeePublicKey teePubkey, HybridPublicKey hybrid) {
    return new EnclaveKey("NovaKMS:ShareKey:" + hashes(teePubkey, hybrid));
  }

  private static String hashes(TeePublicKey key, HybridPublicKey hybrid) {
    return Sha256.hexOf(key.spki()) + ":" + Sha256.hexOf(hybrid.bytes());
  }

  /** Returns whether {@code signature} is well-formed, and was made by {@code wallet}. */
  public boolean isSignedBy(Wallet wallet, String signature, Eip191 signatures) {
    return signatures.isSignedBy(wallet, text, signature);
  }
}
