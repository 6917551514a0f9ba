package io.novakms.cli.app;

import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.Subcommand;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nova-kms age}. */
@Command(
    name = "age",
    description = {
      "Print the names with which age and SOPS encrypt files under an app's keys.",
      "Neither is a secret or a public key. Both mean the app in NOVA_KMS_APP_KEYS."
    },
    subcommands = {AgeCommand.Recipient.class, AgeCommand.Identity.class, AgePluginCommand.class},
    footer = {
      "  nova-kms age recipient",
      "  age -e -j nova-kms -o model.age model",
      "  age -d -j nova-kms model.age"
    })
public final class AgeCommand {
  static final String IDENTITY = "AGE-PLUGIN-NOVA-KMS-1HJ7MET";

  @Command(
      name = "recipient",
      description = "Print the recipient, for encrypting.",
      footer = "  nova-kms age recipient --erasable-key models/7")
  static final class Recipient extends Subcommand {
    @Option(names = "--erasable-key", paramLabel = "NAME", description = "Also require this key.")
    private Optional<String> erasableKey = Optional.empty();

    @Option(
        names = "--post-quantum",
        negatable = true,
        defaultValue = "true",
        fallbackValue = "true",
        description =
            "Whether the recipient is post-quantum, which is the default. age does not mix the two"
                + " kinds, so pass --no-post-quantum to encrypt also for a classic key.")
    private boolean isPostQuantum;

    @Override
    protected ExitCode run() {
      String recipient =
          new AgeRecipient(erasableKey.map(ErasableKey::new), isPostQuantum).encode();
      output().result(Output.object().put("recipient", recipient), recipient);
      return ExitCode.OK;
    }
  }

  @Command(
      name = "identity",
      description = "Print the identity, for decrypting.",
      footer = "  export SOPS_AGE_KEY=$(nova-kms age identity)")
  static final class Identity extends Subcommand {
    @Override
    protected ExitCode run() {
      output().result(Output.object().put("identity", IDENTITY), IDENTITY);
      return ExitCode.OK;
    }
  }
}
