package io.novakms.cli.keys;

import picocli.CommandLine.Command;

/** The group {@code nova-kms policy}. */
@Command(
    name = "policy",
    description = "Write and check key policies.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {PolicyNewCommand.class, PolicyCheckCommand.class},
    footer = {"  nova-kms policy new payer --help", "  nova-kms policy check policy.json"})
public final class PolicyCommand {}
