package io.novakms.cli.keys;

import io.novakms.caller.ClusterCaller;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.ExitCode;
import io.novakms.cli.ManagingCommand;
import io.novakms.cli.PinOption;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.tool.ToolException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A subcommand for an app's admins, its owner and operators, and for holders of its grants. */
abstract class ManagerSubcommand extends ManagingCommand {
  @Mixin private ClusterOptions cluster;
  @Mixin private PinOption pin;

  /** The routes of one app, at whichever node answers, for the caller with {@code wallet}. */
  record AppRoutes(ClusterCaller caller, AppId app, Wallet wallet, boolean isOfInstance) {
    /** Sends a request that is safe to repeat to {@code route} under the caller's prefix. */
    JsonNode call(String route, ObjectNode body) {
      String prefix = isOfInstance ? "/kms/" : "/apps/" + app + "/";
      return caller.call("POST", prefix + route, Optional.of(body)).asObject().without("bound");
    }
  }

  /** Does the work. */
  abstract ExitCode run(AppRoutes routes);

  /** Returns whether an instance of the app has the same route under {@code /kms}. */
  boolean admitsInstance() {
    return false;
  }

  @Override
  protected final ExitCode run() {
    Manager manager = manager(admitsInstance());
    try (ClusterNodes nodes = new ClusterNodes(cluster, pin.of(cluster, manager))) {
      ClusterCaller caller = manager.caller().apply(nodes, UnaryOperator.identity());
      if (!manager.isInstance()) {
        AppId app = manager.app().orElseThrow();
        return run(new AppRoutes(caller, app, manager.wallet(), false));
      }
      AppId own = AppId.parse(caller.probe().path("app_id").asString(""));
      if (!manager.app().orElse(own).equals(own)) {
        throw new ToolException("The keys belong to app " + own + ". Check --app and --app-keys");
      }
      return run(new AppRoutes(caller, own, manager.wallet(), true));
    }
  }
}
