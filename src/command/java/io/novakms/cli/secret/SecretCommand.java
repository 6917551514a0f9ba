package io.novakms.cli.secret;

import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.KeyUseText;
import io.novakms.cli.Output;
import io.novakms.cli.app.AdminsCommand;
import io.novakms.model.SecretName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The group {@code nova-kms secret}, and its subcommands that send no value. */
@Command(
    name = "secret",
    description = "Give an app secrets, such as API keys, without passing them through its host.",
    subcommands = {
      SetCommand.class,
      ImportCommand.class,
      SecretCommand.Listing.class,
      SecretCommand.Delete.class,
      AdminsCommand.class
    },
    footer = "  nova-kms secret set openai.key --app 2 --key owner.json")
public final class SecretCommand {

  @Command(
      name = "list",
      description =
          "List the names of an app's secrets. Admins can't read the values, but anyone with an"
              + " instance's keys can, for example with 'kv get'.",
      footer = "  nova-kms secret list --app 2 --key owner.json")
  static final class Listing extends SecretSubcommand {
    @Option(names = "--no-consistent", description = "Accept a list that may lack names.")
    private boolean takesOwnCopy;

    @Override
    protected ExitCode run() {
      JsonNode list = withSecrets(RemoteSecrets::list);
      if (!takesOwnCopy) {
        CommandException.requireCompleteList(list.path("complete").asBoolean(false));
      }
      List<List<String>> rows =
          new ArrayList<>(List.of(List.of("NAME", "UPDATED", "VERSION", "EXPIRES")));
      for (JsonNode secret : list.path("secrets")) {
        rows.add(
            List.of(
                secret.path("name").asString(""),
                time(secret.path("updated_at_ms")),
                secret.path("version").asString(""),
                time(secret.path("expires_at_ms"))));
      }
      output().result(list, () -> output().table(rows));
      return ExitCode.OK;
    }

    /** A node of release 2.0.0 does not tell whether a secret expires. */
    private static String time(JsonNode millis) {
      if (!millis.isNumber()) {
        return millis.isNull() ? "never" : "unknown";
      }
      return KeyUseText.time(millis);
    }
  }

  @Command(
      name = "delete",
      description = "Delete a secret.",
      footer = "  nova-kms secret delete openai.key --app 2 --key owner.json")
  static final class Delete extends SecretSubcommand {
    @Parameters(paramLabel = "NAME", description = "The secret's name.")
    private String name;

    @Option(
        names = "--if-version",
        paramLabel = "VERSION",
        description = "Fail unless the secret has this version, as shown by 'secret list'.")
    private Optional<String> ifVersion;

    @Override
    protected ExitCode run() {
      SecretName secret = parseName(name);
      ObjectNode fields = Output.object();
      ifVersion.ifPresent(version -> fields.put("if_version", version));
      output().result(withSecrets(secrets -> secrets.delete(secret, fields)));
      return ExitCode.OK;
    }
  }
}
