package io.novakms.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The root of the {@link CommandTree}, with the options that every subcommand accepts. */
@Command(
    name = "nova-kms",
    description = "Runs, operates and uses Nova KMS.",
    footer = {"  nova-kms dev", "  nova-kms registry list --settings cluster.env"})
final class NovaKmsCommand {
  private final Shell shell;
  private final Input input;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      scope = ScopeType.INHERIT,
      description = "Show this help.")
  private boolean help;

  @Option(
      names = {"-V", "--version"},
      versionHelp = true,
      description = "Show the version.")
  private boolean version;

  @Option(
      names = "--json",
      scope = ScopeType.INHERIT,
      description = "Print the result as one line of JSON.")
  private boolean json;

  NovaKmsCommand(Shell shell) {
    this.shell = shell;
    this.input = new Input(shell);
  }

  /** Returns the root of the tree that {@code command} belongs to. */
  static NovaKmsCommand of(CommandSpec command) {
    return (NovaKmsCommand) command.root().userObject();
  }

  Shell shell() {
    return shell;
  }

  Input input() {
    return input;
  }

  Output output() {
    return new Output(shell, json);
  }
}
