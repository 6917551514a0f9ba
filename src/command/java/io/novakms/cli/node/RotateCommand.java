package io.novakms.cli.node;

import picocli.CommandLine.Command;

/** The group {@code nova-kms rotate}. */
@Command(
    name = "rotate",
    description = {
      "Add a new generation to the master secret. All keys and values are kept.",
      "First prepare the rotation, then commit it. A commit can't be undone."
    },
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      RotatePrepareCommand.class,
      RotateStatusCommand.class,
      RotateCommitCommand.class,
      RotateAbortCommand.class
    },
    footer = {
      "  nova-kms rotate prepare --node https://kms-1.example.org --key operator.json"
          + " --custody-file custody-1.json",
      "  nova-kms rotate commit --node https://kms-1.example.org --key operator.json"
          + " --owner-key owner.json"
    })
public final class RotateCommand {}
