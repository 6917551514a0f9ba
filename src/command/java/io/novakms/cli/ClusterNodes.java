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
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Instance;
import io.novakms.registry.Member;
import io.novakms.registry.Web3Chain;
import io.novakms.registry.rpc.ChainException;
import io.novakms.tool.ChannelUse;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.Machine;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The nodes of the cluster that {@link ClusterOptions} locate, and the connections to them. */
public final class ClusterNodes implements AutoCloseable {

  /** No node's grace period is longer. */
  private static final Duration MAX_UNREAD = Duration.ofDays(1);

  private final ClusterOptions options;
  private final Optional<CacheDirectory> cache;
  private final String cacheFile;
  private final Web3Chain chain;
  private final HttpTransport transport;
  private final Optional<Wallet> clusterKey;
  private ChannelUse channels;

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
    this.channels = settings.safeguards().channels();
    this.options = options;
    this.cache = CacheDirectory.of(options.shell());
    this.cacheFile = LastKnownNodes.fileFor(settings);
    this.chain =
        Machine.chain(
            Machine.world(options.authorities()),
            options.workingProvider(),
            settings.appRegistry(),
            settings.kmsRegistry(),
            settings.app());
    this.transport = new HttpTransport(options.authorities());
  }

  /** Returns how to reach {@code instance}, or nothing if its registered URL or key is invalid. */
  public static Optional<NodeAddress> addressOf(Instance instance) {
    try {
      URI url = Machine.ANY_URL.check(instance.url());
      TeePublicKey key = TeePublicKey.parse(instance.teePublicKey());
      return Optional.of(new NodeAddress(url, instance.wallet(), key));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Reads the members and the master secret's hash at the newest block. */
  public ChainSnapshot read() {
    ChainSnapshot registry = chain.read();
    PrintStream err = options.shell().err();
    cache.ifPresent(at -> LastKnownNodes.write(at, cacheFile, addresses(registry), err));
    return registry;
  }

  /**
   * Returns the nodes of the last reading that succeeded, and warns that they may have changed.
   *
   * @throws ChainException {@code failure} if there was none within {@code maxAge}
   */
  public LastKnownNodes lastKnown(ChainException failure, Duration maxAge) {
    LastKnownNodes known =
        cache
            .flatMap(directory -> LastKnownNodes.read(directory.path().resolve(cacheFile)))
            .filter(last -> Duration.between(last.readAt(), Instant.now()).compareTo(maxAge) < 0)
            .orElseThrow(() -> failure);
    String warning = "Warning: %s. Using the nodes that the registry listed at %s.";
    options.progress(warning.formatted(failure.getMessage(), known.readAt()));
    return known;
  }

  /** Reads the members that can be called. The list may be empty. */
  public List<NodeAddress> addresses() {
    return addresses(read());
  }

  /** As {@link #addresses()}, but uses a reading of at most {@code maxAge} if the chain is away. */
  public List<NodeAddress> addresses(Duration maxAge) {
    try {
      return addresses();
    } catch (ChainException e) {
      return lastKnown(e, maxAge).nodes();
    }
  }

  private static List<NodeAddress> addresses(ChainSnapshot registry) {
    return registry.members().stream()
        .filter(Member::isEligible)
        .flatMap(member -> addressOf(member.instance()).stream())
        .toList();
  }

  /** Makes the callers that are created from now on refuse nodes without channels. */
  public void requireChannels() {
    channels = ChannelUse.REQUIRE;
  }

  /** Returns whether the callers use only nodes that a cluster key has certified. */
  public boolean isPinned() {
    return clusterKey.isPresent();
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
    return callers(addresses(), select, node -> NodeCaller.asPerson(node, wallet, transport));
  }

  /**
   * Returns a caller that uses an app instance's keys and fails over between the members. Nodes
   * serve apps in their grace period, so it uses the last known ones while the chain is away.
   */
  public ClusterCaller asApp(CallerKeys keys, UnaryOperator<List<NodeAddress>> select) {
    return callers(addresses(MAX_UNREAD), select, node -> NodeCaller.asApp(node, keys, transport));
  }

  private ClusterCaller callers(
      List<NodeAddress> nodes,
      UnaryOperator<List<NodeAddress>> select,
      Function<NodeAddress, NodeCaller> caller) {
    if (nodes.isEmpty()) {
      throw CommandException.unavailable(
          "The registry lists no usable node. Check KMS_APP_ID and the registry's address");
    }
    Consumer<NodeAddress> check =
        clusterKey.isPresent()
            ? new ClusterKeyPin(clusterKey.get(), transport)::require
            : node -> {};
    List<NodeCaller> selected =
        select.apply(nodes).stream().map(caller).map(one -> one.withChannels(channels)).toList();
    ClusterCaller cluster = new ClusterCaller(selected, check);
    cluster.reportTo(options::progress);
    return cluster;
  }

  @Override
  public void close() {
    transport.close();
    chain.close();
  }
}
