package io.novakms.cli;

import io.novakms.cli.app.AgeCommand;
import io.novakms.cli.app.DecryptCommand;
import io.novakms.cli.app.DeriveCommand;
import io.novakms.cli.app.EncryptCommand;
import io.novakms.cli.app.GrantCommand;
import io.novakms.cli.app.KvCommand;
import io.novakms.cli.app.RunCommand;
import io.novakms.cli.app.SignCommand;
import io.novakms.cli.audit.AuditCommand;
import io.novakms.cli.custodian.CustodianCommand;
import io.novakms.cli.enclave.CompareEnclavesCommand;
import io.novakms.cli.keys.KeyCommand;
import io.novakms.cli.keys.PolicyCommand;
import io.novakms.cli.node.ClusterCommand;
import io.novakms.cli.node.NodeCommand;
import io.novakms.cli.node.RotateCommand;
import io.novakms.cli.secret.SecretCommand;
import io.novakms.cli.setup.InitAppCommand;
import io.novakms.cli.setup.InitCommand;
import io.novakms.cli.setup.InitKubernetesCommand;
import io.novakms.cli.setup.ServerCommand;
import io.novakms.diagnostics.BuildVersion;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Builds the tree of commands, or only the branch that a command line needs. */
final class CommandTree {
  /** In the order of the help. */
  private static final List<Class<?>> BRANCHES =
      List.of(
          DevCommand.class,
          InitCommand.class,
          InitKubernetesCommand.class,
          ServerCommand.class,
          RegistryCommand.class,
          CustodianCommand.class,
          InitAppCommand.class,
          AppEnvCommand.class,
          KvCommand.class,
          DeriveCommand.class,
          EncryptCommand.class,
          DecryptCommand.class,
          AgeCommand.class,
          SignCommand.class,
          PolicyCommand.class,
          KeyCommand.class,
          SecretCommand.class,
          GrantCommand.class,
          RunCommand.class,
          NodeCommand.class,
          ClusterCommand.class,
          RotateCommand.class,
          AuditCommand.class,
          CompareEnclavesCommand.class,
          CompletionCommand.class);

  private CommandTree() {}

  /**
   * Returns a tree that can run {@code args}. Reading the options of all commands is a large part
   * of a short run, so the tree has only one branch if the first argument names one.
   */
  static CommandLine of(Shell shell, String... args) {
    List<Class<?>> named =
        BRANCHES.stream()
            // The completion script describes every command.
            .filter(branch -> branch != CompletionCommand.class)
            .filter(branch -> args.length > 0 && nameOf(branch).equals(args[0]))
            .toList();
    CommandLine root = new CommandLine(new NovaKmsCommand(shell));
    root.getCommandSpec().versionProvider(() -> new String[] {"nova-kms " + BuildVersion.VERSION});
    (named.isEmpty() ? BRANCHES : named).forEach(root::addSubcommand);
    return root;
  }

  private static String nameOf(Class<?> branch) {
    return branch.getAnnotation(Command.class).name();
  }
}
