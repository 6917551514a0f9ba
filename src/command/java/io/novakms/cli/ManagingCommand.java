package io.novakms.cli;

import static io.novakms.tool.Checks.require;

import io.novakms.caller.ClusterCaller;
import io.novakms.caller.NodeAddress;
import io.novakms.crypto.WalletKey;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.tool.ToolException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A subcommand with which a person, or the holder of a grant, manages an app. */
public abstract class ManagingCommand extends Subcommand {
  @Option(
      names = "--app",
      paramLabel = "ID",
      description = "The app's id in the registry. A person must name it.")
  private AppId app;

  @Mixin private WalletOptions wallet;
  @Mixin private AppKeysOption keys;
  @Mixin protected PinnedClusterOptions cluster;

  /** For subclasses, which picocli instantiates. */
  protected ManagingCommand() {}

  /**
   * Loads the keys, finds the nodes and returns the result of {@code work}. A typed option counts
   * before the environment, and there a wallet comes first.
   *
   * @param admitsInstance whether an app's keys may come without a grant
   * @param select returns the nodes that may be called
   * @throws ToolException if the options do not name one caller and one app
   */
  protected final <T> T manage(
      boolean admitsInstance,
      UnaryOperator<List<NodeAddress>> select,
      Function<AppRoutes, T> work) {
    require(!keys.isTyped() || wallet.typedFile().isEmpty(), "Use either --key or --app-keys");
    if (!keys.isTyped() && (wallet.file().isPresent() || keys.directory().isEmpty())) {
      require(app != null, "Missing required option: '--app=ID'");
      WalletKey key = wallet.load();
      try (ClusterNodes nodes = new ClusterNodes(cluster, cluster.pin())) {
        return work.apply(new AppRoutes(nodes.asPerson(key, select), app, false, nodes.isPinned()));
      }
    }
    AppKeysOption.Loaded own = keys.load();
    require(
        own.grant().isPresent() || admitsInstance,
        "A wallet is required. Name its key file with --key FILE, or use --app-keys with a"
            + " directory that has a grant.json");
    Optional<AppId> granting = own.grant().map(grant -> grant.terms().app());
    if (app != null && granting.isPresent() && !granting.get().equals(app)) {
      throw new ToolException("The grant is from app " + granting.get() + ", not from app " + app);
    }
    Optional<Wallet> pin = own.grant().map(cluster::pinOfHolder).orElseGet(cluster::pin);
    try (ClusterNodes nodes = new ClusterNodes(cluster, pin)) {
      ClusterCaller caller = nodes.asApp(own.keys(), select);
      AppId actual =
          granting.orElseGet(() -> AppId.parse(caller.probe().path("app_id").asString("")));
      require(
          app == null || app.equals(actual),
          "The keys belong to app " + actual + ". Check --app and --app-keys");
      return work.apply(new AppRoutes(caller, actual, granting.isEmpty(), nodes.isPinned()));
    }
  }
}
