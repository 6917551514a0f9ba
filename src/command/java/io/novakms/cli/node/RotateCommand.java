package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The group {@code nova-kms rotate}. */
@Command(
    name = "rotate",
    description = {
      "Add a new generation to the master secret. All keys and values are kept.",
      "First prepare the rotation, then commit it. A commit can't be undone."
    },
    subcommands = {
      RotatePrepareCommand.class,
      RotateStatusCommand.class,
      RotateCommitCommand.class,
      RotateCommand.Abort.class
    },
    footer = {
      "  nova-kms rotate prepare --node https://kms-1.example.org --key operator.json"
          + " --custody-file custody-1.json",
      "  nova-kms rotate commit --node https://kms-1.example.org --key operator.json"
          + " --owner-key owner.json"
    })
public final class RotateCommand {

  @Command(
      name = "abort",
      description =
          "Cancel a rotation that has not been committed. Succeeds if every member was told. It is"
              + " refused once the owner has reset the hash.",
      footer = "  nova-kms rotate abort --node https://kms-1.example.org --key operator.json")
  static final class Abort extends NodeSubcommand {
    @Override
    ExitCode run(NodeAccess node) {
      progress("Telling every member to cancel the rotation.");
      JsonNode missed = node.call(AdminOperation.ROTATE_ABORT).required("result");
      String text =
          missed.isEmpty()
              ? "No member has a rotation prepared now. Keep using the former custody file."
              : "These members were not told, and may still offer the new hash. Repeat the command"
                  + " when they respond:";
      ObjectNode json = Output.object().put("aborted", missed.isEmpty()).set("problems", missed);
      output().result(json, Output.listing(text, Json.texts(missed)));
      return ExitCode.okIf(missed.isEmpty());
    }
  }
}
