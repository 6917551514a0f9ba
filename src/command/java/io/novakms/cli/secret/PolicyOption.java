package io.novakms.cli.secret;

import io.novakms.cli.CommandPart;
import io.novakms.policy.Policy;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --policy} of the commands that store secrets. */
final class PolicyOption extends CommandPart {

  @Option(
      names = "--policy",
      paramLabel = "FILE",
      description =
          "Store the value encrypted, so that only the callers that this policy allows can read it."
              + " The app passes the same policy to 'secret'. Default: every instance can read it,"
              + " and a secret that has a policy is not replaced.")
  private Path file;

  /**
   * Reads the policy, and warns if the registry's owner can satisfy it.
   *
   * @throws ToolException if a secret can't have this policy
   */
  Optional<Policy> read() {
    if (file == null) {
      return Optional.empty();
    }
    if (file.toString().equals("-")) {
      throw new ToolException("--policy must name a file, because standard input is for values");
    }
    Policy policy = Policy.parse(input().json(file));
    if (!policy.rules().isEmpty()) {
      throw new ToolException(
          file + " has 'allow', which is for signing keys. A secret's policy has only 'callers'");
    }
    if (policy.attested().isEmpty()) {
      progress(
          "Warning: the policy has no callers.attested, so the registry's owner can still read the"
              + " secret as an invented instance.");
    }
    return Optional.of(policy);
  }
}
