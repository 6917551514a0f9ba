package io.novakms.cli.keys;

import io.novakms.cli.AppRoutes;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.cli.KeyUseText;
import io.novakms.cli.Output;
import io.novakms.keys.AppLocks;
import io.novakms.keys.Lock;
import io.novakms.tool.ToolException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms key min-generation}. */
@Command(
    name = "min-generation",
    description = {
      "Make every node refuse to derive or sign below a generation.",
      "It replaces your wallet's minimum, and 0 lifts that. Before it raises the app's minimum, the"
          + " command shows the recent use of the older generations, and asks."
    },
    footer = "  nova-kms key min-generation 1 --app 2 --key owner.json")
final class KeyMinGenerationCommand extends ManagerSubcommand {
  @Parameters(paramLabel = "N", description = "The lowest generation to serve; at most the latest.")
  private int generation;

  @Option(
      names = "--others",
      description = "Also lift other wallets' higher minimums. Only for the owner and operators.")
  private boolean others;

  @Option(names = "--yes", description = "Do not ask.")
  private boolean isConfirmed;

  @Override
  ExitCode run(AppRoutes routes) {
    JsonNode listed = routes.call("locks/list");
    int latest = listed.path("latest_generation").asInt(0);
    if (generation < 0 || generation > latest) {
      throw new ToolException(
          "N must be from 0 to " + latest + ", the latest generation. Nothing was changed");
    }
    AppLocks before = AppLocks.of(listed);
    if (generation > before.minGeneration()) {
      requireNoOldSecrets(routes);
      confirm(routes);
    }
    ObjectNode request = Output.object().put("generation", generation).put("others", others);
    LockReport after =
        new LockReport(
            routes.call("locks/min-generation", request.put("revision", before.revision())));
    LockReport.requireNone(
        after.locks().all().stream()
            .filter(lock -> lock instanceof Lock.Minimum min && min.generation() > generation)
            .toList(),
        "The app's minimum is still " + after.locks().minGeneration(),
        "Each wallet can lower its own. The owner or an operator can add --others");
    String outcome =
        generation == 0
            ? "Every member now serves all generations."
            : "Every member now refuses to derive or sign below generation " + generation + ".";
    return after.print(output(), List.of(outcome));
  }

  private void requireNoOldSecrets(AppRoutes routes) {
    JsonNode names =
        routes.call("locks/list", Output.object().put("below", generation)).path("old_secrets");
    if (!names.isEmpty()) {
      throw new CommandException(
          ExitCode.REFUSED,
          "old_secrets",
          "The app could no longer read these secrets, whose policy has a key of an older"
              + " generation: "
              + Json.joined(names)
              + ". Set each again with its policy, or delete it. Nothing was changed");
    }
  }

  private void confirm(AppRoutes routes) {
    KeyUseText use = new KeyUseText(routes.call("keys/list"));
    use.coverage().forEach(this::progress);
    use.generationsBelow(generation).forEach(this::progress);
    progress(
        "Ciphertexts, age files and wallets of older generations will be unusable until the"
            + " minimum is lowered. Idle ones show no use, so check them separately.");
    progress("The Capsule runtime, and clients before 2.0.0, need generation 0.");
    input().confirm(isConfirmed, "Refuse all keys below generation " + generation + "?", "changed");
  }
}
