package io.novakms.cli.app;

import io.novakms.cli.keys.GrantRevokeCommand;
import picocli.CommandLine.Command;

/** The group {@code nova-kms grant}. */
@Command(
    name = "grant",
    description = "Let a job or another app use some of an app's rights, for a time.",
    subcommands = {GrantIssueCommand.class, GrantShowCommand.class, GrantRevokeCommand.class},
    footer = "  nova-kms grant show report/grant.json")
public final class GrantCommand {}
