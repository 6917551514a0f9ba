package io.novakms.cli.keys;

import io.novakms.cli.AppRoutes;
import io.novakms.cli.ExitCode;
import io.novakms.cli.ManagingCommand;
import java.util.function.UnaryOperator;

/** A subcommand for an app's admins, its owner and operators, and for holders of its grants. */
abstract class ManagerSubcommand extends ManagingCommand {

  /** Does the work. */
  abstract ExitCode run(AppRoutes routes);

  /** Returns whether an instance of the app has the same route under {@code /kms}. */
  boolean admitsInstance() {
    return false;
  }

  @Override
  protected final ExitCode run() {
    return manage(admitsInstance(), UnaryOperator.identity(), this::run);
  }
}
