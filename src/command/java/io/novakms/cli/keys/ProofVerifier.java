package io.novakms.cli.keys;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.CommandException;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.Provider;
import java.math.BigInteger;

/** Checks a proof against the cluster that the user trusts, never the one that the proof names. */
final class ProofVerifier {
  private ProofVerifier() {}

  /**
   * Returns the endorsements that support the proof, which are those of a majority.
   *
   * @throws CommandException if the proof is invalid, or too few members respond
   */
  static Endorsements verify(
      PublishedKey key,
      AcceptedGenerations generations,
      ClusterOptions cluster,
      ClusterNodes nodes) {
    PublishedKey.require(
        key.kmsRegistry().equals(cluster.settings().kmsRegistry()),
        "it is from another cluster, whose KMSRegistry is " + key.kmsRegistry());
    try (JsonRpc rpc = cluster.provider()) {
      BigInteger chainId = new Provider(rpc).chainId();
      PublishedKey.require(
          key.chainId().equals(chainId),
          "it is for chain " + key.chainId() + ", but the provider serves chain " + chainId);
    }
    Endorsements endorsements =
        Endorsements.collect(key, generations, nodes.read(), nodes.transport());
    endorsements.requireMajority();
    return endorsements;
  }
}
