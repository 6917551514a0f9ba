package io.novakms.cli.secret;

import static io.novakms.tool.Checks.require;

import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.model.SecretName;
import io.novakms.policy.Policy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms secret set}. */
@Command(
    name = "set",
    description = "Store a secret. The value comes from a prompt, a file or standard input.",
    footer = {
      "  nova-kms secret set openai.key --app 2 --key owner.json",
      "  nova-kms secret set tls.key --app 2 --key owner.json --file server.pem",
      "  nova-kms secret set openai.key --app 2 --key owner.json --policy readers.json"
    })
final class SetCommand extends SecretSubcommand {
  /** The largest value that fits into a request at a node's default limits. */
  static final int MAX_VALUE_BYTES = 768_000;

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "The name by which the app reads the secret.")
  private String name;

  @Parameters(hidden = true, index = "1..*")
  private String[] misplaced;

  @Option(names = "--file", paramLabel = "FILE", description = "Read the value from this file.")
  private Path file;

  @Option(
      names = "--exact",
      description =
          "Store the bytes unchanged. By default, a single line of text is stored in UTF-8 without"
              + " its line break or byte order mark, and an empty value is refused.")
  private boolean exact;

  @Option(
      names = "--ttl",
      paramLabel = "SECONDS",
      description = "Delete the secret after this time. Default: never.")
  private Integer ttlSeconds;

  @Option(names = "--if-absent", description = "Fail if the secret exists.")
  private boolean ifAbsent;

  @Option(
      names = "--if-version",
      paramLabel = "VERSION",
      description = "Fail unless the secret has this version, as shown by 'secret list'.")
  private Optional<String> ifVersion;

  @Mixin private PolicyOption policyOption;

  @Override
  protected ExitCode run() {
    require(
        misplaced == null,
        "The value must not be an argument, which other users and the shell's history can see."
            + " Type it at the prompt, pipe it in, or use --file");
    SecretName secret = parseName(name);
    ObjectNode fields = fields();
    Optional<Policy> policy = policyOption.read();
    output().result(storing(secrets -> secrets.set(secret, value(secret), policy, fields)));
    return ExitCode.OK;
  }

  private ObjectNode fields() {
    require(ttlSeconds == null || ttlSeconds >= 1, "--ttl must be at least 1");
    ObjectNode fields = Output.object().put("if_absent", ifAbsent);
    Optional.ofNullable(ttlSeconds).ifPresent(seconds -> fields.put("ttl_ms", seconds * 1_000L));
    ifVersion.ifPresent(version -> fields.put("if_version", version));
    return fields;
  }

  private byte[] value(SecretName secret) {
    String question = "Value of " + secret + ": ";
    byte[] read = input().secret(Optional.ofNullable(file), question, MAX_VALUE_BYTES);
    if (exact) {
      return read;
    }
    byte[] value =
        SavedText.decode(read)
            .map(text -> text.replaceFirst("[\\r\\n]+\\z", ""))
            .filter(line -> line.chars().noneMatch(c -> c < ' ' && c != '\t'))
            .map(line -> line.getBytes(StandardCharsets.UTF_8))
            .orElse(read);
    require(value.length != 0, "The value is empty. Add --exact to store an empty value");
    if (!Arrays.equals(value, read)) {
      progress("The line break or byte order mark is not stored. --exact keeps it.");
    }
    return value;
  }
}
