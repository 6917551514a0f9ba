package io.novakms.cli.keys;

import picocli.CommandLine.Command;

/** The group {@code nova-kms policy}. */
@Command(
    name = "policy",
    description = "Work with key policies.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = PolicyCheckCommand.class,
    footer = "  nova-kms policy check policy.json")
public final class PolicyCommand {}
