package io.novakms.tool;

import io.novakms.config.TypedText;
import java.io.Console;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/** The terminal that the process was started from. */
public final class ProcessTerminal implements Terminal {
  private static final int NOT_DONE = 2;
  private static final Set<String> PRINT_A_PRODUCT = Set.of("new-key", "attest");

  private final String variable;
  private final String question;

  /**
   * A terminal whose passwords come from the environment variable {@code variable}, where it is
   * set; {@code question} asks for agreement.
   */
  public ProcessTerminal(String variable, String question) {
    this.variable = variable;
    this.question = question;
  }

  /** Runs {@code tool} as this process, and exits with its status or that of lost output. */
  public static void exitAfter(String[] args, ToIntFunction<String[]> tool) {
    StandardStreams.install();
    try {
      ProcessText.requireIntact(args);
      int status = tool.applyAsInt(WindowsArguments.resolve(args, System.err::println));
      boolean isProduct = Stream.of(args).anyMatch(PRINT_A_PRODUCT::contains);
      System.exit(StandardStreams.checked(status, System.out, System.err, isProduct));
    } catch (ToolException e) {
      System.err.println(e.getMessage());
      System.exit(NOT_DONE);
    }
  }

  @Override
  public PrintStream out() {
    return System.out;
  }

  @Override
  public PrintStream err() {
    return System.err;
  }

  @Override
  public char[] password() {
    char[] set = environment();
    return set != null ? set : typed("password of the key: ");
  }

  @Override
  public char[] newPassword() {
    char[] set = environment();
    if (set != null) {
      return set;
    }
    char[] first = typed("password for the new key: ");
    if (!Arrays.equals(first, typed("repeat the password: "))) {
      throw new ToolException("the two passwords differ");
    }
    return first;
  }

  @Override
  public boolean agrees() {
    Console console = System.console();
    if (console == null) {
      throw new ToolException("there is no terminal to confirm at; add --yes");
    }
    return "yes".equals(console.readLine(question + " Type yes: "));
  }

  private char[] environment() {
    String set = System.getenv(variable);
    return set == null ? null : TypedText.ofPassword(set).toCharArray();
  }

  private char[] typed(String prompt) {
    Console console = System.console();
    char[] typed = console == null ? null : console.readPassword(prompt);
    if (typed == null) {
      throw new ToolException(
          "the key file needs a password; set " + variable + " or type it at a terminal");
    }
    return typed;
  }
}
