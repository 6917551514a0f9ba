package io.novakms.client;

import java.util.Optional;

/**
 * What a signing key signed.
 *
 * @param signature in hex with {@code 0x}; {@link Algorithm} says in which form
 * @param digest the digest that was signed, in hex; empty if Ed25519 or ML-DSA signed a message
 * @param transaction where one was signed
 */
public record Signature(
    String signature, Optional<String> digest, Optional<SignedTransaction> transaction) {
  /**
   * Returns the signature's bytes, in the form that {@link Algorithm} states. For a token, use
   * {@link JwtSigner}.
   */
  public byte[] bytes() {
    return Hex.decode(signature);
  }

  /**
   * A transaction that is ready to be sent.
   *
   * @param raw what {@code eth_sendRawTransaction} takes
   * @param hash names it on the chain
   */
  public record SignedTransaction(String raw, String hash) {}
}
