package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.caller.CallException;
import io.novakms.caller.NodeAddress;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.cli.Subcommand;
import io.novakms.cli.WalletOptions;
import io.novakms.config.TypedText;
import io.novakms.registry.rpc.ChainException;
import io.novakms.tee.TeeIdentity;
import io.novakms.tool.Machine;
import io.novakms.tool.NodeClient;
import io.novakms.tool.ToolException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A subcommand of {@code nova-kms node}, with the options that say how to reach the node. */
abstract class NodeSubcommand extends Subcommand {
  /** Longer than the time between two weekly backups. */
  private static final Duration MAX_UNREAD = Duration.ofDays(8);

  @Option(
      names = "--node",
      paramLabel = "URL",
      description = "Reach the node over HTTP. Needs --key with a wallet in its KMS_OPERATORS.")
  private URI url;

  @Mixin private WalletOptions wallet;
  @Mixin ClusterOptions cluster;

  @Option(
      names = "--unregistered",
      description =
          "With --node: take the node's identity from its /status, not from the registry.")
  private boolean unregistered;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      description =
          "Reach the node over JMX by its directory from init, or by its server's: that of Payara"
              + " Micro, a domain of Payara Server, or WildFly's home.")
  private Path directory;

  @Option(
      names = "--jmx",
      paramLabel = "ADDRESS",
      description =
          "Reach the node over JMX: HOST:PORT, or for WildFly remote+http://HOST:PORT with"
              + " WILDFLY_HOME set.")
  private String jmx;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      description =
          "The JMX user. The password comes from --password-file, KMS_JMX_PASSWORD or a"
              + " prompt.")
  private Optional<String> user;

  /** Does the work at {@code node}. */
  abstract ExitCode run(NodeAccess node);

  /** Returns whether a chain that can't be read is replaced by its last reading. */
  boolean usesLastKnownNodes() {
    return false;
  }

  @Override
  protected final ExitCode run() {
    try (NodeAccess node = open()) {
      return run(node);
    }
  }

  /** Runs an operation that reports a delivery, and succeeds if every member has everything. */
  final ExitCode deliver(NodeAccess node, AdminOperation operation, ObjectNode arguments) {
    JsonNode delivery = node.call(operation, arguments);
    List<String> lines = new ArrayList<>(List.of(delivery.path("summary").asString("")));
    Json.texts(delivery.path("delivered")).forEach(member -> lines.add("  sent     " + member));
    Json.texts(delivery.path("lacking")).forEach(member -> lines.add("  missing  " + member));
    output().result(delivery, lines);
    return ExitCode.okIf(delivery.path("complete").asBoolean(false));
  }

  /** Warns if backups would be useless after the loss of all nodes. It never fails a command. */
  final void warnWithoutCustodians(NodeAccess node) {
    try {
      if (hasNoCustodians(node.call(AdminOperation.STATUS))) {
        progress(
            "Warning: this node has no custodians. A backup does not hold the master secret, so"
                + " it can't be read once the nodes are lost, unless you keep the secret's seed."
                + " Name custodians: see docs/guide/custody.md.");
      }
    } catch (CallException | CommandException | ToolException e) {
      progress("Warning: the node's custodians could not be checked: " + e.getMessage());
    }
  }

  /** Returns whether a node's status says that it has no custodians. */
  static boolean hasNoCustodians(JsonNode status) {
    return status.path("custodians").asInt(-1) == 0;
  }

  /** Returns a client of the node's public routes. It needs {@code --node}. */
  final NodeClient publicRoutes() {
    return new NodeClient(MemberReport.baseOf(url), cluster.authorities());
  }

  private NodeAccess open() {
    if (Stream.of(url, directory, jmx).filter(Objects::nonNull).count() != 1) {
      throw new ToolException("Name the node with exactly one of --node, --dir and --jmx");
    }
    if (url != null) {
      return new SignedAccess(address(), wallet.load(), cluster.authorities());
    }
    if (directory != null) {
      return JmxAccess.in(directory, shell().environment(), this::password);
    }
    Optional<Path> wildFly = shell().path("WILDFLY_HOME");
    return JmxAccess.at(TypedText.unquoted(jmx), user, this::password, wildFly);
  }

  private String password() {
    return new String(wallet.password("KMS_JMX_PASSWORD"));
  }

  /**
   * A signature is valid at the node whose wallet it names. If the node itself could name that
   * wallet, its TLS front could pass an operator's request on to another node.
   */
  private NodeAddress address() {
    URI base = MemberReport.baseOf(url);
    if (unregistered) {
      TeeIdentity claimed = publicRoutes().status();
      return new NodeAddress(base, claimed.wallet(), claimed.publicKey());
    }
    // An unusable CA file must fail without the hint, because --unregistered needs that file too.
    Machine.world(cluster.authorities());
    String hint = ". Add --unregistered to rely on TLS and the node's own /status instead";
    try (ClusterNodes nodes = new ClusterNodes(cluster)) {
      return (usesLastKnownNodes() ? nodes.addresses(MAX_UNREAD) : nodes.addresses())
          .stream()
              .filter(node -> node.url().equals(base))
              // After an enclave has restarted, the latest record at its URL is the valid one.
              .reduce((earlier, later) -> later)
              .orElseThrow(() -> new ToolException("The registry lists no node at " + base));
    } catch (ToolException e) {
      throw new ToolException(e.getMessage() + hint);
    } catch (ChainException e) {
      throw new ChainException(e.getMessage() + hint, e);
    }
  }
}
