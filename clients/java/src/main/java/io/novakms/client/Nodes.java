package io.novakms.client;

import java.math.BigInteger;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Which nodes there are: listed, or found in the registry. */
public abstract class Nodes {
  static final String NO_PIN = "none";

  /** Stands for the pin in the client's current grant. */
  static final String PIN_OF_GRANT = "grant";

  Nodes() {}

  /** Returns these nodes. Of equally near ones, a client prefers the first. */
  public static Nodes listed(Node... nodes) {
    return listed(List.of(nodes));
  }

  /** Returns these nodes. Of equally near ones, a client prefers the first. */
  public static Nodes listed(List<Node> nodes) {
    if (nodes.isEmpty()) {
      throw new IllegalArgumentException("a cluster must have at least one node");
    }
    return new ListedNodes(List.copyOf(nodes));
  }

  /**
   * Those that the registry lists as active and verified members of the cluster. They are read when
   * they are first needed, every five minutes, and when none of them answers. A client of them must
   * be {@linkplain #pinnedTo pinned}, here or by {@code NOVA_KMS_CLIENT_CLUSTER_KEY}.
   *
   * @param rpc a provider of the chain (JSON-RPC)
   * @param novaAppRegistry the contract's address
   * @param kmsAppId the cluster's app id
   */
  public static Nodes registered(URI rpc, String novaAppRegistry, BigInteger kmsAppId) {
    return new RegisteredNodes(new Registry(rpc, novaAppRegistry), kmsAppId, Pauses::new);
  }

  /**
   * The same nodes, some of which may be native: their answers need not say which request they are
   * to, and a majority of all nodes has to say that there is no value.
   */
  public Nodes withOlderOnes() {
    return new AdjustedNodes(this, true, clusterKey(), fallback(), postQuantum(), grant());
  }

  /**
   * Returns the same nodes, of which a client uses only those that this cluster key has certified.
   * Neither the registry's owner nor the provider can then make it use a false node. The pin
   * survives rotations. Calls throw {@link NovaKmsException.Refused} if no node is certified.
   *
   * @param clusterKey the address of the cluster key of any generation, or {@code none} to trust
   *     the provider and the registry's owner
   * @throws IllegalArgumentException if that is not an address
   */
  public Nodes pinnedTo(String clusterKey) {
    return withClusterKey(
        Optional.of(NO_PIN.equalsIgnoreCase(clusterKey) ? NO_PIN : Wallets.checked(clusterKey)));
  }

  Nodes withClusterKey(Optional<String> clusterKey) {
    return new AdjustedNodes(this, false, clusterKey, fallback(), postQuantum(), grant());
  }

  /**
   * Returns the same nodes, with others to use if the registry can't be read and the client has not
   * read it before. That lets an app restart during an outage of the chain. The client must be
   * {@linkplain #pinnedTo pinned}, and it uses only nodes that the pinned key has certified.
   *
   * @param urls the nodes' URLs, as they are registered
   * @throws IllegalArgumentException if one is not the URL of a node
   */
  public Nodes withFallback(List<URI> urls) {
    List<URI> checked = urls.stream().map(Node::checked).distinct().toList();
    return new AdjustedNodes(this, false, clusterKey(), checked, postQuantum(), grant());
  }

  /**
   * Returns the same nodes, which a client calls in the given way. This takes precedence over
   * {@code NOVA_KMS_CLIENT_POST_QUANTUM}, whose default is {@link PostQuantum#REQUIRE}.
   */
  public Nodes withPostQuantum(PostQuantum mode) {
    return new AdjustedNodes(this, false, clusterKey(), fallback(), Optional.of(mode), grant());
  }

  /**
   * Returns the same nodes, which a client calls as the holder of a grant, and so for the grant's
   * app. This takes precedence over {@code NOVA_KMS_CLIENT_GRANT_FILE}. Unless another pin is set,
   * the grant's applies.
   *
   * @param grants runs on a thread of the client for the first call, and again once half of the
   *     grant's time has passed or all nodes refuse it. No call waits for it beyond its deadline,
   *     and a later call interrupts it after 30 seconds. If it throws, the client keeps its grant
   */
  public Nodes withGrant(Supplier<Grant> grants) {
    return holding(new HeldGrant(grants, false, InstantSource.system()));
  }

  Nodes holding(HeldGrant held) {
    return new AdjustedNodes(
        this, false, clusterKey(), fallback(), postQuantum(), Optional.of(held));
  }

  /** Returns the grant, if the client is a holder. */
  Optional<HeldGrant> grant() {
    return Optional.empty();
  }

  /** Returns the app's choice, if it has made one. */
  Optional<PostQuantum> postQuantum() {
    return Optional.empty();
  }

  /** Returns whether a provider of the chain names the nodes. */
  boolean isOnChain() {
    return false;
  }

  /** Returns whether the app chose the order of the nodes. */
  boolean isOrdered() {
    return false;
  }

  /** Returns the URLs of the nodes to fall back on. */
  List<URI> fallback() {
    return List.of();
  }

  /** Returns whether there has ever been a list of nodes, even if all were revoked since. */
  boolean isKnown() {
    return true;
  }

  /**
   * Reads the registry once, unless a list is known.
   *
   * @throws NodeException if the provider does not answer before {@code deadline}
   * @throws IllegalArgumentException if its answer is an error
   */
  void readUnlessKnown(Deadline deadline) {}

  /** Ends the connections to the chain's provider. A later read opens new ones. */
  void release() {}

  /** Returns the address of the pinned cluster key in lower case, or the app's {@code none}. */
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

  /** Records that all nodes have refused the caller, and may wait for a newer list. */
  void allRefuse(Deadline deadline) {}

  /** Records that a node has answered a call. */
  void answered() {}
}
