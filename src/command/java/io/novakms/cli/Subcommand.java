package io.novakms.cli;

import java.util.concurrent.Callable;

/** A subcommand that does work, as opposed to a group that only holds other subcommands. */
public abstract class Subcommand extends CommandPart implements Callable<Integer> {

  /** For subclasses, which picocli instantiates. */
  protected Subcommand() {}

  /**
   * Does the work.
   *
   * @throws CommandException to end with a message and a specific exit code
   * @throws io.novakms.tool.ToolException to end with a message and {@link ExitCode#FAILED}
   */
  protected abstract ExitCode run();

  @Override
  public final Integer call() {
    return run().number();
  }
}
