package io.novakms.cli.app;

import io.novakms.caller.ClusterCaller;
import io.novakms.policy.Policy;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that {@code encrypt} and {@code decrypt} share. */
abstract class CipherCommand extends AppCommand {
  @Option(names = "--file", paramLabel = "FILE", description = "Read this file.")
  Optional<Path> file = Optional.empty();

  @Option(
      names = "--associated-data",
      paramLabel = "TEXT",
      description = "The value's place, such as a table and a row. Decrypting needs the same text.")
  String associatedData = "";

  @Option(names = "--erasable-key", paramLabel = "NAME", description = "An existing erasable key.")
  private Optional<String> erasableKey = Optional.empty();

  @Option(names = "--policy", paramLabel = "FILE", description = "A policy that limits callers.")
  private Optional<Path> policy = Optional.empty();

  final Optional<ErasableKey> erasableKey() {
    return erasableKey.map(ErasableKey::new);
  }

  final AppCipher cipher(ClusterCaller nodes) {
    if (policy.equals(Optional.of(Path.of("-")))) {
      throw new ToolException("--policy must name a file, because standard input is for the value");
    }
    return new AppCipher(
        nodes, policy.map(path -> Policy.parse(input().json(path, MAX_INPUT_BYTES))));
  }
}
