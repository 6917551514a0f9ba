package io.novakms.cli.keys;

import picocli.CommandLine.Command;

/** The group {@code nova-kms key}. */
@Command(
    name = "key",
    description = "Manage an app's keys, and fetch and verify their proofs.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      KeyListCommand.class,
      KeyDisableCommand.class,
      KeyEnableCommand.class,
      KeyMinGenerationCommand.class,
      KeyLocksCommand.class,
      KeyUnlockCommand.class,
      KeyShowCommand.class,
      KeyVerifyCommand.class
    },
    footer = {
      "  nova-kms key show treasury --app 2 --json > proof.json",
      "  nova-kms key verify proof.json --app 2"
    })
public final class KeyCommand {}
