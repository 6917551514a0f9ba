package io.novakms.audit;

import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * What ties a released signature to a transaction on a chain. Each of these reveals the signing
 * address to a reader who watches that chain, and so would its hash.
 *
 * @param digest the signed hash; empty if Ed25519 or ML-DSA signed a message itself
 * @param signer the key's Ethereum address
 */
public record SignatureFacts(
    Optional<String> digest,
    Optional<String> transactionHash,
    Optional<String> signer,
    Optional<String> policyHash) {
  void writeTo(ObjectNode line) {
    digest.ifPresent(value -> line.put("digest", value));
    transactionHash.ifPresent(value -> line.put("transaction_hash", value));
    signer.ifPresent(value -> line.put("signer", value));
    policyHash.ifPresent(value -> line.put("policy_hash", value));
  }
}
