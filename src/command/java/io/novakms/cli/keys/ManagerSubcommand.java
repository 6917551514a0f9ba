package io.novakms.cli.keys;

import io.novakms.caller.ClusterCaller;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.ExitCode;
import io.novakms.cli.PinOption;
import io.novakms.cli.Subcommand;
import io.novakms.cli.WalletOptions;
import io.novakms.crypto.WalletKey;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A subcommand of {@code nova-kms key} for an app's admins, its owner and operators. */
abstract class ManagerSubcommand extends Subcommand {
  @Option(names = "--app", paramLabel = "ID", required = true, description = "The app's id.")
  private AppId app;

  @Mixin private ClusterOptions cluster;
  @Mixin private PinOption pin;
  @Mixin private WalletOptions wallet;

  /** The routes of one app, at whichever node answers, for the person with {@code wallet}. */
  record AppRoutes(ClusterCaller caller, AppId app, Wallet wallet) {
    /** Sends a request that is safe to repeat to {@code /apps/APP/route}. */
    JsonNode call(String route, ObjectNode body) {
      JsonNode response = caller.call("POST", "/apps/" + app + "/" + route, Optional.of(body));
      return ((ObjectNode) response).without("bound");
    }
  }

  /** Does the work. */
  abstract ExitCode run(AppRoutes routes);

  @Override
  protected final ExitCode run() {
    try (ClusterNodes nodes = new ClusterNodes(cluster, pin.of(cluster))) {
      WalletKey key = wallet.load();
      return run(new AppRoutes(nodes.asPerson(key), app, key.wallet()));
    }
  }
}
