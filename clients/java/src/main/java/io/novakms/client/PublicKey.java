package io.novakms.client;

import java.util.Optional;

/**
 * The public half of a signing key.
 *
 * @param hex the uncompressed point, or the 32 bytes of Ed25519
 * @param address the Ethereum address, of secp256k1 only, in lower case
 */
public record PublicKey(Algorithm algorithm, String hex, Optional<String> address) {
  /** Returns the address with its EIP-55 checksum, which SIWE and many libraries require. */
  public Optional<String> checksumAddress() {
    return address.map(Wallets::checksummed);
  }
}
