package io.novakms.cli;

import io.novakms.tool.ProcessText;
import java.io.Console;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Map;
import java.util.Optional;

/**
 * The surroundings of one run of the command. Tests supply their own.
 *
 * @param in standard input
 * @param out standard output, for results only
 * @param err standard error, for progress and errors
 * @param environment the environment variables
 * @param prompt the user's terminal; empty in a pipeline or a service
 */
public record Shell(
    InputStream in,
    PrintStream out,
    PrintStream err,
    Map<String, String> environment,
    Optional<Prompt> prompt) {

  /** Asks the user a question. */
  public interface Prompt {
    /** Returns the line that the user typed, without echo if {@code hidden}; empty at EOF. */
    Optional<String> ask(String question, boolean hidden);
  }

  /** Copies the environment. */
  public Shell {
    environment = Map.copyOf(environment);
  }

  /** Returns the surroundings of this process. */
  static Shell ofProcess() {
    Optional<Prompt> prompt =
        Optional.ofNullable(System.console()).filter(Shell::isTerminal).map(Shell::promptAt);
    return new Shell(System.in, System.out, System.err, CallerEnvironment.withOwnLocale(), prompt);
  }

  /** Returns an environment variable; empty if it is unset or blank. */
  public Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
  }

  /** Leaves out the environment, which may hold passwords. */
  @Override
  public String toString() {
    return "Shell";
  }

  /** Java 22 to 24 have a console even in a pipeline. Only the method of Java 22 tells. */
  private static boolean isTerminal(Console console) {
    try {
      return (Boolean) Console.class.getMethod("isTerminal").invoke(console);
    } catch (ReflectiveOperationException e) {
      return true;
    }
  }

  private static Prompt promptAt(Console console) {
    return (question, hidden) -> {
      Optional<String> typed =
          hidden
              ? Optional.ofNullable(console.readPassword("%s", question)).map(String::new)
              : Optional.ofNullable(console.readLine("%s", question));
      return typed.map(text -> ProcessText.requireIntact(text, "The typed text"));
    };
  }
}
