package io.novakms.cli.secret;

import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms secret list}. */
@Command(
    name = "list",
    description =
        "List the names of an app's secrets. Admins can't read the values, but anyone with an"
            + " instance's keys can, for example with 'kv get'.",
    footer = "  nova-kms secret list --app 2 --key owner.json")
final class ListCommand extends SecretSubcommand {
  @Option(names = "--no-consistent", description = "Accept a list that may lack names.")
  private boolean takesOwnCopy;

  @Override
  protected ExitCode run() {
    JsonNode list;
    try (RemoteSecrets secrets = open()) {
      list = secrets.list();
    }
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
    return Instant.ofEpochMilli(millis.asLong(0)).truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
