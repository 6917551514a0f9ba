package io.novakms.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A subcommand that does work, as opposed to a group that only holds other subcommands. */
public abstract class Subcommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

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

  /** Returns the streams and the environment. */
  protected final Shell shell() {
    return NovaKmsCommand.of(spec).shell();
  }

  /** Returns the reader of secrets and confirmations. */
  protected final Input input() {
    return NovaKmsCommand.of(spec).input();
  }

  /** Returns the printer of results and progress. */
  protected final Output output() {
    return NovaKmsCommand.of(spec).output();
  }
}
