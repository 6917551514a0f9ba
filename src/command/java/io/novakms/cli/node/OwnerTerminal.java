package io.novakms.cli.node;

import io.novakms.cli.Input;
import io.novakms.cli.Output;
import io.novakms.cli.Shell;
import io.novakms.tool.Terminal;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The terminal at which the registry's owner unlocks a key and agrees to a transaction. With {@code
 * --json}, its text goes to standard error.
 */
record OwnerTerminal(Shell shell, Input input, Output output, Optional<Path> passwordFile)
    implements Terminal {
  @Override
  public PrintStream out() {
    return output.isJson() ? shell.err() : shell.out();
  }

  @Override
  public PrintStream err() {
    return shell.err();
  }

  @Override
  public void progress(String text) {
    output.progress(text);
  }

  @Override
  public char[] password() {
    // The operator's key may have asked for a password just before.
    progress("Opening the owner's key file.");
    return input.password(passwordFile, "KMS_OWNER_PASSWORD");
  }

  @Override
  public char[] newPassword() {
    throw new UnsupportedOperationException("a commit creates no key");
  }

  @Override
  public boolean agrees() {
    return input.confirms("Send this?");
  }
}
