package io.novakms.http.api;

import io.novakms.crypto.Eip191;
import io.novakms.crypto.SigningKey;
import io.novakms.model.Hex;
import io.novakms.model.SecretHash;
import io.novakms.proof.NodeKeyStatement;
import io.novakms.secret.VerifiedSecret;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The signatures of a node's keys by the cluster key of each generation.
 *
 * @param secretHash the hash of the master secret from which the cluster keys are derived
 * @param signatures EIP-191 signatures of {@code statement}, from generation 0 on
 */
record NodeCertificates(
    NodeKeyStatement statement, SecretHash secretHash, List<String> signatures) {
  /** Signs {@code statement} once for each generation of {@code secret}. */
  static NodeCertificates issue(NodeKeyStatement statement, VerifiedSecret secret) {
    byte[] digest = Eip191.hash(statement.text().getBytes(StandardCharsets.UTF_8));
    List<String> signatures = new ArrayList<>();
    for (int generation = 0; generation <= secret.generation(); generation++) {
      try (SigningKey key = secret.keys(generation).clusterKey()) {
        signatures.add(Hex.encodePrefixed(key.sign(digest)));
      }
    }
    return new NodeCertificates(statement, secret.hash(), List.copyOf(signatures));
  }

  /** Returns whether {@link #issue} would return these certificates again. */
  boolean areFor(NodeKeyStatement node, VerifiedSecret secret) {
    return statement.equals(node) && secretHash.equals(secret.hash());
  }
}
