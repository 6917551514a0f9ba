package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms rotate abort}. */
@Command(
    name = "abort",
    description =
        "Cancel a rotation that has not been committed. Succeeds if every member was told. It is"
            + " refused once the owner has reset the hash.",
    footer = "  nova-kms rotate abort --node https://kms-1.example.org --key operator.json")
final class RotateAbortCommand extends NodeSubcommand {
  @Override
  ExitCode run(NodeAccess node) {
    output().progress("Telling every member to cancel the rotation.");
    JsonNode missed = node.call(AdminOperation.ROTATE_ABORT, Output.object()).required("result");
    String text =
        missed.isEmpty()
            ? "No member has a rotation prepared now. Keep using the former custody file."
            : "These members were not told, and may still offer the new hash. Repeat the command"
                + " when they respond:";
    output()
        .result(
            Output.object().put("aborted", missed.isEmpty()).set("problems", missed),
            () -> {
              output().line(text);
              missed.forEach(member -> output().line("  " + member.asString("")));
            });
    return okIf(missed.isEmpty());
  }
}
