package io.novakms.crypto;

import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;

/**
 * The public facts of the request that opens a channel. The channel's key depends on all of them.
 *
 * @param digest the SHA-256 of the request's HTTP body, in hex
 */
public record ChannelExchange(
    Wallet caller, TeePublicKey callerKey, Wallet node, TeePublicKey nodeKey, String digest) {
  /** Returns the salt of the key's derivation. All parts have fixed lengths. */
  byte[] salt(byte[] kemPublicKey, byte[] kemCiphertext) {
    return Sha256.of(
        caller.bytes(),
        callerKey.sec1(),
        node.bytes(),
        nodeKey.sec1(),
        Hex.decode(digest),
        kemPublicKey,
        kemCiphertext);
  }
}
