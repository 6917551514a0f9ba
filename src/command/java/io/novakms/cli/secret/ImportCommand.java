package io.novakms.cli.secret;

import io.novakms.caller.CallException;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.crypto.LenientJson;
import io.novakms.model.SecretName;
import io.novakms.policy.Policy;
import io.novakms.tool.ToolException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms secret import}. */
@Command(
    name = "import",
    description =
        "Store every entry of a .env file, a Java properties file or a flat JSON object as a secret."
            + " If any entry is invalid or exists already, nothing is stored.",
    footer = {
      "  nova-kms secret import .env --app 2 --key owner.json",
      "  nova-kms secret import smtp.json --prefix smtp. --app 2 --key owner.json"
    })
final class ImportCommand extends SecretSubcommand {
  @Parameters(paramLabel = "FILE", description = "The file, or - for standard input.")
  private Path file;

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description = "env or properties. Default: what the file's name says, or else env.")
  private Optional<SecretsFormat> format;

  @Option(
      names = "--strict",
      negatable = true,
      defaultValue = "true",
      fallbackValue = "true",
      description =
          "Store nothing if other tools would read a value differently, which is the default. --no-strict only warns.")
  private boolean isStrict;

  @Option(names = "--prefix", paramLabel = "TEXT", description = "Put this before every name.")
  private String prefix = "";

  @Option(
      names = "--replace",
      description = "Replace the secrets that exist. They have no history.")
  private boolean replaces;

  @Mixin private PolicyOption policyOption;

  @Override
  protected ExitCode run() {
    Optional<Policy> policy = policyOption.read();
    Map<SecretName, byte[]> values = read();
    ArrayNode stored = storing(secrets -> store(values, policy, secrets));
    output().result(Output.object().set("secrets", stored), "Secrets stored: " + stored.size());
    return ExitCode.OK;
  }

  private Map<SecretName, byte[]> read() {
    List<String> ambiguities = new ArrayList<>();
    byte[] content = input().bytes(file, SetCommand.MAX_VALUE_BYTES);
    Map<SecretName, byte[]> values = new LinkedHashMap<>();
    Map<SecretName, String> texts = SecretsFormat.read(file, format, content, ambiguities::add);
    texts.forEach(
        (name, text) ->
            values.put(parseName(prefix + name.text()), text.getBytes(StandardCharsets.UTF_8)));
    if (isStrict && !ambiguities.isEmpty()) {
      throw new ToolException(
          String.join("\n", ambiguities)
              + "\nNothing was stored. To store the values as docs/reference/commands.md says they are read, add --no-strict");
    }
    ambiguities.forEach(ambiguity -> progress("WARNING: " + ambiguity));
    if (values.isEmpty()) {
      throw new ToolException("The file has no NAME=value line. Nothing was stored");
    }
    return values;
  }

  private static void requireUnused(Set<SecretName> names, JsonNode list) {
    Set<String> present = Set.copyOf(LenientJson.texts(list, "name"));
    List<String> taken = names.stream().map(SecretName::text).filter(present::contains).toList();
    if (!taken.isEmpty()) {
      throw new CommandException(
          ExitCode.REFUSED,
          "conflict",
          "Nothing was stored, because these secrets exist: "
              + String.join(", ", taken)
              + ". Add --replace to overwrite them for good, or --prefix to use other names");
    }
    if (!list.path("complete").asBoolean(false)) {
      throw CommandException.unavailable(
          "Nothing was stored, because the node can't tell whether these secrets exist. Try again, or add --replace");
    }
  }

  private ArrayNode store(
      Map<SecretName, byte[]> values, Optional<Policy> policy, RemoteSecrets secrets) {
    secrets.routes().caller().startAtRandomNode();
    if (!replaces) {
      requireUnused(values.keySet(), secrets.list());
    }
    // Another admin may set one of the names after the list was read.
    ObjectNode condition = Output.object().put("if_absent", !replaces);
    Map<SecretName, ObjectNode> results = new ConcurrentHashMap<>();
    try {
      secrets.setAll(
          values,
          policy,
          condition,
          (name, result) -> {
            results.put(name, result);
            progress("Stored " + name + (values.get(name).length == 0 ? " (empty)" : ""));
          });
      return Output.object()
          .arrayNode()
          .addAll(values.keySet().stream().map(results::get).toList());
    } catch (CallException e) {
      String done = results.size() + " of " + values.size();
      progress("Stopped after " + done + " secrets. Importing again needs --replace.");
      throw e;
    }
  }
}
