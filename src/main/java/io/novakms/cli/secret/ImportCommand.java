package io.novakms.cli.secret;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.caller.CallException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.model.SecretName;
import io.novakms.policy.Policy;
import io.novakms.tool.ToolException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nova-kms secret import}. */
@Command(
    name = "import",
    description =
        "Store every entry of a .env file, a Java properties file or a flat JSON object as a secret."
            + " If any entry is invalid, nothing is stored.",
    footer = {
      "  nova-kms secret import .env --app 2 --key owner.json",
      "  nova-kms secret import secrets.json --app 2 --key owner.json"
    })
final class ImportCommand extends SecretSubcommand {
  @Parameters(paramLabel = "FILE", description = "The file, or - for standard input.")
  private Path file;

  @Option(
      names = "--format",
      paramLabel = "NAME",
      description = "env or properties. Default: what the file's name says, or else env.")
  private SecretsFormat format;

  @Option(
      names = "--strict",
      description = "Store nothing if a value may not be what was meant, instead of warning.")
  private boolean isStrict;

  @Mixin private PolicyOption policyOption;

  @Override
  protected ExitCode run() {
    Optional<Policy> policy = policyOption.read(input(), output());
    List<String> ambiguities = new ArrayList<>();
    byte[] content = input().bytes(file, SetCommand.MAX_VALUE_BYTES);
    Map<SecretName, String> values =
        SecretsFormat.read(file, Optional.ofNullable(format), content, ambiguities::add);
    if (isStrict && !ambiguities.isEmpty()) {
      throw new ToolException(String.join("\n", ambiguities) + "\nNothing was stored");
    }
    ambiguities.forEach(ambiguity -> output().progress("WARNING: " + ambiguity));
    if (values.isEmpty()) {
      throw new ToolException("The file has no NAME=value line. Nothing was stored");
    }
    ObjectNode result = Output.object();
    ArrayNode stored = result.putArray("secrets");
    try (RemoteSecrets secrets = openToStore()) {
      for (Map.Entry<SecretName, String> entry : values.entrySet()) {
        byte[] value = entry.getValue().getBytes(StandardCharsets.UTF_8);
        stored.add(secrets.set(entry.getKey(), value, policy, Output.object()));
        output().progress("Stored " + entry.getKey() + (value.length == 0 ? " (empty)" : ""));
      }
    } catch (CallException e) {
      String done = stored.size() + " of " + values.size();
      output().progress("Stopped after " + done + " secrets. It is safe to import the file again.");
      throw e;
    }
    output().result(result, () -> output().line("Secrets stored: " + stored.size()));
    return ExitCode.OK;
  }
}
