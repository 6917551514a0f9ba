package io.novakms.cli;

import io.novakms.model.AppId;
import io.novakms.registrar.StatusChange;
import io.novakms.registrar.StatusCommand;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The options and help of the {@code registry} commands that change a status. */
final class RegistryStatusCommands {
  private RegistryStatusCommands() {}

  /** A change of a version's or an app's status. */
  abstract static class OfStatus extends RegistryCommand.Change {
    @Option(
        names = "--app",
        paramLabel = "ID",
        description = "The app's id. Default, with --version: the KMS's own app.")
    private Optional<AppId> app;

    @Option(
        names = "--version",
        paramLabel = "VERSION",
        description =
            "The version's id, or its name if that is not a number. Without it, the whole app is"
                + " changed.")
    private Optional<String> version;

    final ExitCode change(StatusCommand command, boolean isForced) {
      return asOwner(owner -> new StatusChange(command, owner, app, version, isForced).run());
    }
  }

  /** A change that can lock instances out. */
  abstract static class Restriction extends OfStatus {
    @Option(
        names = "--force",
        description = "Go on even if this closes the last nodes, or changes the KMS's own app.")
    boolean force;
  }

  @Command(
      name = "revoke",
      description = {
        "Revoke a version or a whole app, so that nodes refuse its instances.",
        "It first lists the instances that lose access. They keep what they have already read. On"
            + " the Nova platform, only the platform can revoke a whole app; use deprecate."
      },
      footer = {
        "  nova-kms registry revoke --app 2 --version v1",
        "  nova-kms registry revoke --app 2",
        "  nova-kms registry revoke --version 1.2.0"
      })
  static final class Revoke extends Restriction {
    @Override
    protected ExitCode run() {
      return change(StatusCommand.REVOKE, force);
    }
  }

  @Command(
      name = "deprecate",
      description = {
        "Mark a version as outdated, or switch a whole app off.",
        "Instances of a DEPRECATED version keep their access, but its nodes can't set the master"
            + " secret's hash. A whole app becomes INACTIVE: its instances lose access, and unlike"
            + " after revoke, operators can't delete its data."
      },
      footer = {
        "  nova-kms registry deprecate --app 2 --version v1",
        "  nova-kms registry deprecate --app 2"
      })
  static final class Deprecate extends Restriction {
    @Override
    protected ExitCode run() {
      return change(StatusCommand.DEPRECATE, force);
    }
  }

  @Command(
      name = "reinstate",
      description = {
        "Undo revoke or deprecate.",
        "It first lists the instances that regain access. On the Nova platform, it works only for"
            + " an INACTIVE app."
      },
      footer = "  nova-kms registry reinstate --app 2 --version v1")
  static final class Reinstate extends OfStatus {
    @Override
    protected ExitCode run() {
      return change(StatusCommand.REINSTATE, false);
    }
  }
}
