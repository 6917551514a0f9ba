package io.novakms.cli;

import io.novakms.tool.Terminal;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A subcommand, or a mixin with some of its options. Both can reach the command's surroundings. */
public abstract class CommandPart {
  @Spec private CommandSpec own;

  /** Is null unless this part is a mixin. */
  @Spec(Spec.Target.MIXEE)
  private CommandSpec mixee;

  /** For subclasses, which picocli instantiates. */
  protected CommandPart() {}

  /** Returns picocli's description of the subcommand. */
  protected final CommandSpec spec() {
    return mixee == null ? own : mixee;
  }

  /** Returns the streams and the environment. */
  protected final Shell shell() {
    return NovaKmsCommand.of(spec()).shell();
  }

  /** Returns the reader of secrets and confirmations. */
  protected final Input input() {
    return NovaKmsCommand.of(spec()).input();
  }

  /** Returns the printer of results and progress. */
  protected final Output output() {
    return NovaKmsCommand.of(spec()).output();
  }

  /** Reports progress or a warning on standard error. */
  protected final void progress(String text) {
    output().progress(text);
  }

  /** Returns the terminal at which the registry's owner unlocks a key and agrees to a change. */
  protected final Terminal ownerTerminal(Supplier<char[]> password, boolean hasAgreed) {
    return new Terminal(
        output().report(),
        shell().err(),
        password,
        () -> hasAgreed || input().confirms("Send this?"));
  }
}
