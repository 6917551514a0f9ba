package io.novakms.cli;

import io.novakms.cli.app.DeriveCommand;
import io.novakms.cli.app.KvCommand;
import io.novakms.cli.app.SignCommand;
import io.novakms.cli.enclave.CompareEnclavesCommand;
import io.novakms.cli.keys.KeyCommand;
import io.novakms.cli.keys.PolicyCommand;
import io.novakms.cli.node.ClusterCommand;
import io.novakms.cli.node.NodeCommand;
import io.novakms.cli.node.RotateCommand;
import io.novakms.cli.secret.SecretCommand;
import io.novakms.cli.setup.InitAppCommand;
import io.novakms.cli.setup.InitCommand;
import io.novakms.cli.setup.ServerCommand;
import io.novakms.diagnostics.BuildVersion;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** The root of the command tree, with the options that every subcommand accepts. */
@Command(
    name = "nova-kms",
    description = "Runs, operates and uses Nova KMS.",
    versionProvider = NovaKmsCommand.Version.class,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      DevCommand.class,
      InitCommand.class,
      ServerCommand.class,
      RegistryCommand.class,
      CustodianCommand.class,
      InitAppCommand.class,
      KvCommand.class,
      DeriveCommand.class,
      SignCommand.class,
      PolicyCommand.class,
      KeyCommand.class,
      SecretCommand.class,
      NodeCommand.class,
      ClusterCommand.class,
      RotateCommand.class,
      CompareEnclavesCommand.class,
      CompletionCommand.class,
    },
    footer = {"  nova-kms dev", "  nova-kms registry list --settings cluster.env"})
final class NovaKmsCommand {
  private final Shell shell;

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
  }

  /** Returns the root of the tree that {@code command} belongs to. */
  static NovaKmsCommand of(CommandSpec command) {
    return (NovaKmsCommand) command.root().userObject();
  }

  Shell shell() {
    return shell;
  }

  Output output() {
    return new Output(shell, json);
  }

  /** Supplies the text of {@code --version}. */
  static final class Version implements IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"nova-kms " + BuildVersion.VERSION};
    }
  }
}
