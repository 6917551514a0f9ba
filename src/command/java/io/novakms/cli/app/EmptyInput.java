package io.novakms.cli.app;

import io.novakms.tool.ToolException;
import picocli.CommandLine.Option;

/** The option {@code --allow-empty}, without which a command refuses empty input. */
final class EmptyInput {
  @Option(names = "--allow-empty", description = "Accept the input even if it is empty.")
  private boolean isAllowed;

  /** Throws a {@link ToolException} if the input is empty and the option is missing. */
  void check(boolean isEmpty) {
    if (isEmpty && !isAllowed) {
      throw new ToolException(
          "The input is empty, as after a failed command, so nothing was done. Add --allow-empty"
              + " if you mean it");
    }
  }
}
