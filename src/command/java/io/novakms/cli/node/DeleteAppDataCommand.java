package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.model.AppId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms node delete-app-data}. */
@Command(
    name = "delete-app-data",
    description =
        "Delete all values and secrets of an app that the registry shows as REVOKED, at every"
            + " member. Its keys and budgets stay. Older backups still contain the values.",
    footer = {
      "  nova-kms node delete-app-data 7 --dry-run --dir node-1",
      "  nova-kms node delete-app-data 7 --node https://kms-1.example.org --key operator.json"
    })
final class DeleteAppDataCommand extends NodeSubcommand {
  @Parameters(paramLabel = "APP", description = "The app's id in the registry.")
  private AppId app;

  @Option(names = "--dry-run", description = "Only check the app's status, and count its values.")
  private boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isConfirmed;

  @Override
  ExitCode run(NodeAccess node) {
    ObjectNode request = Output.object().put("app", app.toString());
    ObjectNode found = node.call(AdminOperation.CHECK_APP_DELETION, request);
    String summary = "App " + app + " is revoked, and has " + found.path("remaining") + " values.";
    if (isDryRun) {
      output().result(found, summary + " Nothing was deleted.");
      return ExitCode.OK;
    }
    progress(summary);
    input().confirm(isConfirmed, "Delete them at every member?", "deleted");
    ObjectNode result = deleteAll(node, request);
    boolean isComplete = result.path("complete").asBoolean(false);
    String text =
        "Deleted "
            + result.path("deleted")
            + " values."
            + (isComplete ? "" : " More may exist at this or another member. Repeat the command.");
    output().result(result, text);
    return ExitCode.okIf(isComplete);
  }

  private ObjectNode deleteAll(NodeAccess node, ObjectNode request) {
    long total = 0;
    while (true) {
      ObjectNode step = node.call(AdminOperation.DELETE_APP_DATA, request);
      total += step.path("deleted").asLong(0);
      if (step.path("remaining").asLong(0) == 0 || step.path("deleted").asLong(0) == 0) {
        return step.put("deleted", total);
      }
      progress("Deleted " + total + " values so far.");
    }
  }
}
