package io.novakms.cli;

import io.novakms.tool.ToolException;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Parameters;

/** The program that a user names after {@code --}. A subcommand includes it as a picocli mixin. */
public final class UserProgram extends CommandPart {
  /** The status with which shells report a program that they can't start. */
  private static final int NOT_STARTED = 127;

  /** Java reports E2BIG only in the text of its exception. */
  private static final Pattern TOO_LARGE = Pattern.compile("error[=:] ?7\\b");

  /** The passwords that people use with this command. No program that it starts inherits them. */
  public static final List<String> PASSWORDS =
      List.of("KMS_OWNER_PASSWORD", "KMS_CUSTODIAN_PASSWORD", "KMS_JMX_PASSWORD");

  @Parameters(paramLabel = "COMMAND", description = "After --: a program and its arguments.")
  private List<String> words = new ArrayList<>();

  /**
   * Returns the program's name; empty if the user named none.
   *
   * @throws ToolException if the program is not exactly what follows {@code --}
   */
  public Optional<String> name() {
    List<String> typed = spec().commandLine().getParseResult().originalArgs();
    int separator = typed.indexOf("--");
    if (words.size() != (separator < 0 ? 0 : typed.size() - separator - 1)) {
      throw new ToolException(
          "Put -- before the command: " + spec().qualifiedName() + " [OPTIONS] -- COMMAND...");
    }
    if (separator >= 0 && words.isEmpty()) {
      throw new ToolException("A command must follow --");
    }
    if (separator >= 0 && output().isJson()) {
      throw new ToolException("A command gets the standard streams, so leave out --json");
    }
    return words.stream().findFirst();
  }

  /**
   * Runs the program with the user's environment, streams and signals, and returns its exit status.
   *
   * @param variables are added to the environment, and replace those of the same name
   * @param killAfter how long the program may outlive a request to stop; empty for no limit
   * @param afterStop runs after the program has stopped, if this process exits meanwhile
   */
  public int run(Map<String, String> variables, Optional<Duration> killAfter, Runnable afterStop) {

    ProcessBuilder program = new ProcessBuilder(words);
    CallerEnvironment.restore(program.environment());
    PASSWORDS.forEach(program.environment()::remove);
    program.environment().putAll(variables);
    try {
      return new SignalRelay(shell(), killAfter).run(program, afterStop);
    } catch (IOException e) {
      if (TOO_LARGE.matcher(String.valueOf(e.getMessage())).find()) {
        throw new ToolException(
            words.get(0)
                + " can't be started. Its variables and arguments together exceed the system's"
                + " limit. Pass fewer");
      }
      return notStarted();
    }
  }

  /**
   * Has the launcher script start the program once this process has exited with the returned
   * status.
   *
   * @param variables are added to the environment, and replace those of the same name
   */
  public int handOver(Map<String, String> variables, LauncherPipe launcher) {
    // The script's exec would report a file that is not executable with another status.
    if (isMissing(words.get(0), variables.getOrDefault("PATH", System.getenv("PATH")))) {
      return notStarted();
    }
    List<String> lost = launcher.lostVariables();
    if (!lost.isEmpty()) {
      throw new ToolException(
          "The shell would drop these variables: "
              + String.join(", ", lost)
              + ". Install GNU coreutils 8.30 or newer, or remove them with 'env -u NAME'. The program was not started");
    }
    launcher.send(variables);
    return 0;
  }

  /** Returns whether the program is known not to be an executable file. */
  private static boolean isMissing(String name, String searchPath) {
    if (name.contains("/") || name.contains(File.separator)) {
      return !isExecutable(new File(name));
    }
    return searchPath != null
        && Stream.of(searchPath.split(File.pathSeparator, -1))
            .map(directory -> new File(directory.isEmpty() ? "." : directory, name))
            .noneMatch(UserProgram::isExecutable);
  }

  private static boolean isExecutable(File file) {
    return file.isFile() && file.canExecute();
  }

  /** Names a batch file instead of starting it, because cmd.exe would interpret its arguments. */
  private int notStarted() {
    String name = words.get(0);
    String searchPath = Objects.toString(System.getenv("PATH"), "");
    String remedy =
        Stream.of(name + ".cmd", name + ".bat")
            .filter(batchFile -> !isMissing(batchFile, searchPath))
            .map(batchFile -> ". On Windows, write " + batchFile)
            .findFirst()
            .orElse("");
    progress(name + " can't be started. Check its name and permissions" + remedy);
    return NOT_STARTED;
  }
}
