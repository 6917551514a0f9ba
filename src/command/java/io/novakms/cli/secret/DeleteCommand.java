package io.novakms.cli.secret;

import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.model.SecretName;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms secret delete}. */
@Command(
    name = "delete",
    description = "Delete a secret.",
    footer = "  nova-kms secret delete openai.key --app 2 --key owner.json")
final class DeleteCommand extends SecretSubcommand {
  @Parameters(paramLabel = "NAME", description = "The secret's name.")
  private String name;

  @Option(
      names = "--if-version",
      paramLabel = "VERSION",
      description = "Fail unless the secret has this version, as shown by 'secret list'.")
  private String ifVersion;

  @Override
  protected ExitCode run() {
    SecretName secret = parseName(name);
    ObjectNode fields = Output.object();
    Optional.ofNullable(ifVersion).ifPresent(version -> fields.put("if_version", version));
    try (RemoteSecrets secrets = open()) {
      output().result(secrets.delete(secret, fields));
    }
    return ExitCode.OK;
  }
}
