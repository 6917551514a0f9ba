package io.novakms.cli;

import static io.novakms.tool.Checks.parsed;

import io.novakms.cli.prompt.Prompt;
import io.novakms.config.TypedPath;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The surroundings of one run of the command. Tests supply their own.
 *
 * @param in standard input
 * @param out standard output, for results only
 * @param err standard error, for progress and errors
 * @param environment the environment variables
 * @param terminal finds the terminal that is standard input; empty in a pipeline or a service
 */
public record Shell(
    InputStream in,
    PrintStream out,
    PrintStream err,
    Map<String, String> environment,
    Supplier<Optional<Prompt>> terminal) {

  /** Copies the environment. */
  public Shell {
    environment = Map.copyOf(environment);
  }

  /** Returns the surroundings of this process. */
  static Shell ofProcess() {
    return new Shell(
        StandardInput.stream(),
        System.out,
        System.err,
        CallerEnvironment.withOwnLocale(),
        StandardInput::terminal);
  }

  /** Returns the user's terminal; empty in a pipeline or a service. */
  public Optional<Prompt> prompt() {
    return terminal.get();
  }

  /** Returns an environment variable; empty if it is unset or blank. */
  public Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
  }

  /** Returns the path in an environment variable. */
  public Optional<Path> path(String name) {
    return parsed(name + " is not a valid path", () -> variable(name).map(TypedPath::parse));
  }

  /** Leaves out the environment, which may hold passwords. */
  @Override
  public String toString() {
    return "Shell";
  }
}
