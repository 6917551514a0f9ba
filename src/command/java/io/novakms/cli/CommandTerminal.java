package io.novakms.cli;

import io.novakms.tool.Terminal;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The terminal of a subcommand. With {@code --json}, its text goes to standard error.
 *
 * @param variable the environment variable that may hold the password
 * @param question asks for the user's agreement
 * @param beforePassword runs before the password of an existing key file is read
 */
public record CommandTerminal(
    CommandPart command,
    Optional<Path> passwordFile,
    String variable,
    String question,
    Runnable beforePassword)
    implements Terminal {
  /** Returns the terminal at which the registry's owner unlocks a key and agrees to a change. */
  public static Terminal ofOwner(
      CommandPart command, Optional<Path> passwordFile, Runnable beforePassword) {
    return new CommandTerminal(
        command, passwordFile, WalletOptions.PASSWORD_VARIABLE, "Send this?", beforePassword);
  }

  @Override
  public PrintStream out() {
    return command.output().isJson() ? err() : command.shell().out();
  }

  @Override
  public PrintStream err() {
    return command.shell().err();
  }

  @Override
  public void progress(String text) {
    command.progress(text);
  }

  @Override
  public char[] password() {
    beforePassword.run();
    return command.input().password(passwordFile, variable);
  }

  @Override
  public char[] newPassword() {
    return command.input().newPassword(passwordFile, variable);
  }

  @Override
  public boolean agrees() {
    return command.input().confirms(question);
  }
}
