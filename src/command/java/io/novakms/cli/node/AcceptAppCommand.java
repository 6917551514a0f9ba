package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.model.AppId;
import io.novakms.tool.Terminal;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms node accept-app}. */
@Command(
    name = "accept-app",
    description =
        "Give an app the keys and values of another app that had its id before the chain went"
            + " back. The nodes refuse such an app until then. This applies to every member.",
    footer = {
      "  nova-kms node accept-app 7 --dry-run --dir node-1",
      "  nova-kms node accept-app 7 --node https://kms-1.example.org --key operator.json"
    })
final class AcceptAppCommand extends NodeSubcommand {
  @Parameters(paramLabel = "APP", description = "The app's id in the registry.")
  private AppId app;

  @Option(names = "--dry-run", description = "Only show the former and the present app.")
  private boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isConfirmed;

  @Override
  ExitCode run(NodeAccess node) {
    ObjectNode request = Output.object().put("app", app.toString());
    ObjectNode found = node.call(AdminOperation.CHECK_APP, request);
    if (!found.path("reassigned").asBoolean(false)) {
      return report(found, false, "App " + app + " needs no consent. Nothing was changed.");
    }
    String summary =
        ("The id " + app + " belonged to " + describe(found.path("former")) + ".")
            + (" It now belongs to " + describe(found.path("present")) + ".");
    if (isDryRun) {
      return report(found, false, summary + " Nothing was changed.");
    }
    progress(summary);
    progress(
        "With your consent, it gets all keys, wallets, values, secrets, admins and locks of the"
            + (" former app. If it should not, run 'nova-kms registry revoke --app " + app)
            + "', and enroll it again under a new id.");
    input().confirm(isConfirmed, "Give it everything of the former app?", "changed");
    request.put("created_at", found.at("/present/created_at").asString(""));
    ObjectNode accepted = node.call(AdminOperation.ACCEPT_APP, request);
    return report(accepted, true, "App " + app + " now has the keys and values of its id.");
  }

  private ExitCode report(ObjectNode result, boolean isAccepted, String text) {
    output().result(result.put("accepted", isAccepted), text);
    return ExitCode.OK;
  }

  private static String describe(JsonNode app) {
    String version =
        app.hasNonNull("first_version")
            ? "the first version '" + app.path("first_version").asString("") + "'"
            : "no version";
    return Terminal.shown(
        ("'" + app.path("name").asString("") + "' with " + version)
            + (", created at " + Instant.ofEpochSecond(app.path("created_at").asLong(0))));
  }
}
