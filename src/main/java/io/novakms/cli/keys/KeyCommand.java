package io.novakms.cli.keys;

import picocli.CommandLine.Command;

/** The group {@code nova-kms key}. */
@Command(
    name = "key",
    description = "Fetch and verify proofs of an app's signing keys.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {KeyShowCommand.class, KeyVerifyCommand.class},
    footer = {
      "  nova-kms key show treasury --app 2 --json > proof.json",
      "  nova-kms key verify proof.json --app 2"
    })
public final class KeyCommand {}
