package io.novakms.cli.secret;

import io.novakms.cli.app.AdminsCommand;
import picocli.CommandLine.Command;

/** The group {@code nova-kms secret}. */
@Command(
    name = "secret",
    description = "Give an app secrets, such as API keys, without passing them through its host.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      SetCommand.class,
      ImportCommand.class,
      ListCommand.class,
      DeleteCommand.class,
      AdminsCommand.class
    },
    footer = "  nova-kms secret set openai.key --app 2 --key owner.json")
public final class SecretCommand {}
