package io.novakms.cli;

import java.nio.charset.StandardCharsets;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code nova-kms completion}. */
@Command(
    name = "completion",
    description = "Print a completion script for Bash and Zsh.",
    footer = "  source <(nova-kms completion)")
final class CompletionCommand extends Subcommand {
  @Spec private CommandSpec command;

  @Override
  protected ExitCode run() {
    String script = AutoComplete.bash("nova-kms", command.root().commandLine());
    output()
        .result(
            Output.object().put("script", script),
            () -> output().bytes(script.getBytes(StandardCharsets.UTF_8)));
    return ExitCode.OK;
  }
}
