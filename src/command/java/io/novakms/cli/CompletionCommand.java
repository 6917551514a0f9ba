package io.novakms.cli;

import picocli.AutoComplete;
import picocli.CommandLine.Command;

/** {@code nova-kms completion}. */
@Command(
    name = "completion",
    description = "Print a completion script for Bash and Zsh.",
    footer = "  source <(nova-kms completion)")
final class CompletionCommand extends Subcommand {

  @Override
  protected ExitCode run() {
    String script = AutoComplete.bash("nova-kms", spec().root().commandLine());
    output().result(Output.object().put("script", script), () -> output().verbatim(script));
    return ExitCode.OK;
  }
}
