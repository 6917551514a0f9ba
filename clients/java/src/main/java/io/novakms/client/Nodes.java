package io.novakms.client;

import java.math.BigInteger;
import java.net.URI;
import java.util.List;
import java.util.Optional;

/** Which nodes there are: listed, or found in the registry. */
public abstract class Nodes {
  Nodes() {}

  /** These. */
  public static Nodes listed(Node... nodes) {
    return listed(List.of(nodes));
  }

  /** These. */
  public static Nodes listed(List<Node> nodes) {
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("a cluster must have at least one node");
    }
    return new ListedNodes(List.copyOf(nodes));
  }

  /**
   * Those that the registry lists as active and verified members of the cluster. They are read when
   * they are first needed, every five minutes, and when none of them answers.
   *
   * @param rpc a provider of the chain (JSON-RPC), whose word is taken; in an enclave that is
   *     Helios at {@code http://127.0.0.1:18545}
   * @param novaAppRegistry the contract's address
   * @param kmsAppId the cluster's app id
   */
  public static Nodes registered(URI rpc, String novaAppRegistry, BigInteger kmsAppId) {
    return new RegisteredNodes(new Registry(rpc, novaAppRegistry), kmsAppId, Pauses::new);
  }

  /**
   * The same nodes, some of which may be older than this release: their answers need not say which
   * request they are to, and a majority of all nodes has to say that there is no value.
   */
  public Nodes withOlderOnes() {
    Nodes all = this;
    return new Nodes() {
      @Override
      List<Node> now(Deadline deadline) {
        return all.now(deadline).stream()
            .map(node -> new Node(node.url(), node.wallet(), node.teePubkey(), false))
            .toList();
      }

      @Override
      void noneAnswers() {
        all.noneAnswers();
      }

      @Override
      Optional<String> clusterKey() {
        return all.clusterKey();
      }
    };
  }

  /**
   * Returns the same nodes, of which a client uses only those that this cluster key has certified.
   * Neither the registry's owner nor the provider can then make it use a false node. The pin
   * survives rotations. Calls throw {@link NovaKmsException.Refused} if no node is certified.
   *
   * @param clusterKey the address of the cluster key of any generation
   * @throws IllegalArgumentException if that is not an address
   */
  public Nodes pinnedTo(String clusterKey) {
    Optional<String> pin = Optional.of(Wallets.checked(clusterKey));
    Nodes all = this;
    return new Nodes() {
      @Override
      List<Node> now(Deadline deadline) {
        return all.now(deadline);
      }

      @Override
      void noneAnswers() {
        all.noneAnswers();
      }

      @Override
      Optional<String> clusterKey() {
        return pin;
      }
    };
  }

  /** Returns the address of the pinned cluster key, in lower case. */
  Optional<String> clusterKey() {
    return Optional.empty();
  }

  /**
   * The nodes as they are known now, one at least.
   *
   * @throws NovaKmsException.Unavailable where none could be found before {@code deadline}
   */
  abstract List<Node> now(Deadline deadline);

  /** That none of them gave an answer: there may be others by now. */
  abstract void noneAnswers();
}
