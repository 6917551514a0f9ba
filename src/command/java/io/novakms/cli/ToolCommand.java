package io.novakms.cli;

import io.novakms.tool.Terminal;
import io.novakms.tool.ToolException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/** A subcommand whose work reports on a {@link Terminal}. */
abstract class ToolCommand extends Subcommand {
  /**
   * Parses the value of an option; empty if {@code text} is null, because it was not given.
   *
   * @throws ToolException if {@code parser} throws an {@link IllegalArgumentException}
   */
  static <T> Optional<T> parsed(String option, String text, Function<String, T> parser) {
    try {
      return Optional.ofNullable(text).map(parser);
    } catch (IllegalArgumentException e) {
      throw new ToolException(option + " is invalid: " + e.getMessage());
    }
  }

  /** Returns the value of {@code --password-file}. */
  Optional<Path> passwordFile() {
    return Optional.empty();
  }

  /**
   * Returns the terminal. With {@code --json}, its text goes to standard error.
   *
   * @param variable the environment variable that may hold the password
   * @param question asks for the user's agreement
   */
  final Terminal terminal(String variable, String question) {
    return new Terminal() {
      @Override
      public PrintStream out() {
        return output().isJson() ? shell().err() : shell().out();
      }

      @Override
      public PrintStream err() {
        return shell().err();
      }

      @Override
      public void progress(String text) {
        output().progress(text);
      }

      @Override
      public char[] password() {
        return input().password(passwordFile(), variable);
      }

      @Override
      public char[] newPassword() {
        return input().newPassword(passwordFile(), variable);
      }

      @Override
      public boolean agrees() {
        return input().confirms(question);
      }
    };
  }
}
