package io.novakms.cli;

import io.novakms.caller.CallerKeys;
import io.novakms.caller.ClusterCaller;
import io.novakms.caller.ClusterKeyPin;
import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.NodeCaller;
import io.novakms.caller.Transport;
import io.novakms.crypto.WalletKey;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.UrlPolicy;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Instance;
import io.novakms.registry.Member;
import io.novakms.registry.Web3Chain;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Machine;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The nodes of the cluster that {@link ClusterOptions} locate, and the connections to them. */
public final class ClusterNodes implements AutoCloseable {
  private static final UrlPolicy ANY_URL = new UrlPolicy(false, true);

  private final Web3Chain chain;
  private final HttpTransport transport;
  private final Optional<Wallet> clusterKey;

  /**
   * Prepares the connections, without using them yet.
   *
   * @throws io.novakms.tool.ToolException if a setting is missing or invalid
   */
  public ClusterNodes(ClusterOptions options) {
    this(options, Optional.empty());
  }

  /** Prepares connections whose callers use only nodes that {@code clusterKey} has certified. */
  public ClusterNodes(ClusterOptions options, Optional<Wallet> clusterKey) {
    ClusterSettings settings = options.settings();
    this.clusterKey = clusterKey;
    this.chain =
        Machine.chain(
            Machine.world(options.authorities()),
            settings.rpc(),
            settings.appRegistry(),
            settings.kmsRegistry(),
            settings.app());
    this.transport = new HttpTransport(options.authorities());
  }

  /** Returns how to reach {@code instance}, or nothing if its registered URL or key is invalid. */
  public static Optional<NodeAddress> addressOf(Instance instance) {
    try {
      return Optional.of(
          new NodeAddress(
              ANY_URL.check(instance.url()),
              instance.wallet(),
              TeePublicKey.parse(instance.teePublicKey())));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Reads the members and the master secret's hash at the newest block. */
  public ChainSnapshot read() {
    return chain.read();
  }

  /** Reads the members that can be called. The list may be empty. */
  public List<NodeAddress> addresses() {
    return read().members().stream()
        .filter(Member::isEligible)
        .flatMap(member -> addressOf(member.instance()).stream())
        .toList();
  }

  /** Returns the HTTP client for nodes. */
  public Transport transport() {
    return transport;
  }

  /** Returns a caller that signs with a person's wallet and fails over between the members. */
  public ClusterCaller asPerson(WalletKey wallet) {
    return asPerson(wallet, UnaryOperator.identity());
  }

  /** Returns such a caller of only those members that {@code select} returns. */
  public ClusterCaller asPerson(WalletKey wallet, UnaryOperator<List<NodeAddress>> select) {
    return callers(select, node -> NodeCaller.asPerson(node, wallet, transport));
  }

  /** Returns a caller that uses an app instance's keys and fails over between the members. */
  public ClusterCaller asApp(CallerKeys keys) {
    return callers(UnaryOperator.identity(), node -> NodeCaller.asApp(node, keys, transport));
  }

  private ClusterCaller callers(
      UnaryOperator<List<NodeAddress>> select, Function<NodeAddress, NodeCaller> caller) {
    List<NodeAddress> nodes = addresses();
    if (nodes.isEmpty()) {
      throw new CommandException(
          ExitCode.UNAVAILABLE,
          "The registry lists no usable node. Check KMS_APP_ID and the registry's address");
    }
    Consumer<NodeAddress> check =
        clusterKey.isPresent()
            ? new ClusterKeyPin(clusterKey.get(), transport)::require
            : node -> {};
    return new ClusterCaller(select.apply(nodes).stream().map(caller).toList(), check);
  }

  @Override
  public void close() {
    transport.close();
    chain.close();
  }
}
