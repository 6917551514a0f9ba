package io.novakms.cli.custodian;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import io.novakms.registry.VersionListing;
import io.novakms.registry.Web3Chain;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.tx.PatientRpc;
import io.novakms.secret.custody.ClusterIdentity;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Machine;
import io.novakms.tool.OwnedContracts;
import io.novakms.tool.ToolException;
import io.novakms.wiring.World;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What the contracts of a custody file's cluster say now, read through the custodian's own RPC
 * provider.
 *
 * @param snapshot what they said
 */
record Registry(ChainSnapshot snapshot) {
  /**
   * Reads them.
   *
   * @param cluster which chain and contracts
   * @param rpc the provider
   * @param authorities certificates in PEM to trust besides Java's
   * @throws ToolException where that can't be done, or it is another chain
   */
  static Registry read(ClusterIdentity cluster, URI rpc, Optional<Path> authorities) {
    World world = Machine.world(authorities);
    try (Web3Chain chain =
        Machine.chain(
            world, rpc, cluster.appRegistry(), cluster.kmsRegistry(), cluster.kmsAppId())) {
      BigInteger id = chain.chainId();
      if (!id.equals(cluster.chainId())) {
        throw new ToolException(
            "the provider serves chain %s, but the custody file is for chain %s"
                .formatted(id, cluster.chainId()));
      }
      return new Registry(chain.read());
    } catch (KmsException e) {
      throw new ToolException("the chain can't be read: " + e.getMessage());
    }
  }

  /**
   * Reads the contracts that {@code settings} name, to which a cluster has moved.
   *
   * @throws ToolException if that can't be done
   */
  static Registry readMoved(ClusterSettings settings, URI rpc, Optional<Path> authorities) {
    World world = Machine.world(authorities);
    try (Web3Chain chain =
        Machine.chain(world, rpc, settings.appRegistry(), settings.kmsRegistry(), settings.app())) {
      return new Registry(chain.read());
    } catch (KmsException e) {
      throw new ToolException("the chain can't be read: " + e.getMessage());
    }
  }

  /**
   * Returns the first version of the KMS that was enrolled with a measurement. Revoked versions
   * count too, because the registry's owner could otherwise hide that the nodes are enclaves.
   *
   * @throws ToolException if the versions can't be read
   */
  static Optional<VersionListing> measuredVersion(
      ClusterIdentity cluster, URI rpc, Optional<Path> authorities) {
    try (JsonRpc provider = Machine.provider(Machine.world(authorities), rpc)) {
      OwnedContracts contracts =
          new OwnedContracts(
              new PatientRpc(provider), cluster.appRegistry(), cluster.kmsRegistry());
      return contracts.versions(contracts.app(cluster.kmsAppId())).stream()
          .filter(VersionListing::isMeasured)
          .findFirst();
    } catch (KmsException e) {
      throw new ToolException("the versions of the KMS can't be read: " + e.getMessage());
    }
  }

  /** Returns why a file of {@code cluster} cannot be used now, and what to do; empty if it can. */
  Optional<String> objectionTo(ClusterIdentity cluster) {
    if (hasHashOf(cluster)) {
      return Optional.empty();
    }
    return Optional.of(
        snapshot
            .masterSecretHash()
            .map(
                hash ->
                    "the master secret's hash on the chain differs from this file's. The file is"
                        + " outdated, or belongs to a rotation that was not committed. Ask the"
                        + " operators for the custody file of the secret "
                        + hash)
            .orElse(
                "the chain has no master secret hash, as during a rotation. Try again when the"
                    + " hash has been set"));
  }

  /** Whether the chain has the hash of the secret of {@code cluster}. */
  boolean hasHashOf(ClusterIdentity cluster) {
    return snapshot.masterSecretHash().equals(Optional.of(cluster.secretHash()));
  }

  /** The node with {@code wallet}, where the registry vouches for it; else empty. */
  Optional<Member> node(Wallet wallet) {
    return snapshot.member(wallet).filter(Member::isEligible);
  }
}
