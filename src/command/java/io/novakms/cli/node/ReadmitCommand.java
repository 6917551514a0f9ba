package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.model.AppId;
import io.novakms.tool.ToolException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms node readmit}. */
@Command(
    name = "readmit",
    description =
        "Serve an instance, version or app again whose removal the chain has lost. The nodes refuse"
            + " it until then. This applies to every member, unless one is native or older than 2.0.0:"
            + " then repeat it at each node.",
    footer = {
      "  nova-kms node readmit 7 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed --dir node-1",
      "  nova-kms node readmit 7 version-2 --node https://kms-1.example.org --key operator.json"
    })
final class ReadmitCommand extends NodeSubcommand {
  @Parameters(index = "0", paramLabel = "APP", description = "The app's id in the registry.")
  private AppId app;

  @Parameters(
      index = "1",
      paramLabel = "SUBJECT",
      description = "As the refusal names it: the instance's wallet, version-ID, or app.")
  private String subject;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isConfirmed;

  @Override
  ExitCode run(NodeAccess node) {
    output()
        .progress(
            "With your consent, it can use the app's keys and read its present secrets. If it"
                + " should not, repeat its removal in the registry instead.");
    if (!isConfirmed && !input().confirms("Readmit it?")) {
      throw new ToolException("Not confirmed. Nothing was changed");
    }
    ObjectNode request = Output.object().put("app", app.toString()).put("subject", subject);
    ObjectNode result = node.call(AdminOperation.READMIT, request);
    output().result(result, () -> output().line("The registry alone decides about it again."));
    return ExitCode.OK;
  }
}
