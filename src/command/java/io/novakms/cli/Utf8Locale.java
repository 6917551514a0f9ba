package io.novakms.cli;

import io.novakms.tool.ProcessText;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives the command a UTF-8 locale. Java fixes the encoding of arguments and file names when it
 * starts. The launcher script therefore sets the locale first, and the runnable jar, which has no
 * script, starts itself again.
 */
final class Utf8Locale {
  private static final String LC_ALL = "LC_ALL";
  private static final String PARENT_PROPERTY = "nova-kms.parent";
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(90);
  private static final Pattern DESCRIPTOR =
      Pattern.compile("(--[a-z-]+=)?/(?:dev|proc/self)(/fd/\\d+)");

  /** Turns the escapes in each argument into bytes. The final x protects trailing line breaks. */
  private static final String UNESCAPE =
      "for a; do shift; a=$(printf '%bx' \"$a\"); set -- \"$@\" \"${a%x}\"; done; exec \"$@\"";

  private Utf8Locale() {}

  /**
   * Runs this process's command line again in a UTF-8 locale, if that is needed and possible.
   *
   * @return the exit status of that run; empty if this process must run the command itself
   */
  static OptionalInt restart(String[] args) {
    Long parent = Long.getLong(PARENT_PROPERTY);
    if (parent != null) {
      // The user knows only the parent's id, so killing the parent must end the command.
      ProcessHandle.of(parent)
          .ifPresent(it -> it.onExit().thenRun(() -> System.exit(ExitCode.INTERNAL.number())));
      return OptionalInt.empty();
    }
    if (ProcessText.isUtf8()
        || RunnableJar.file().isEmpty()
        || !Files.isReadable(Path.of("/proc/self/cmdline"))) {
      return OptionalInt.empty();
    }
    try {
      if (args[0].equals("server")) {
        JarLauncher.ignoreHangUps();
      }
      if (Set.of("run", "dev").contains(args[0])) {
        RunnableJar.removeLibraries();
        SignalRelay relay = new SignalRelay(Shell.ofProcess(), Optional.empty());
        return OptionalInt.of(relay.run(again(), () -> {}));
      }
      ChildProcess child = ChildProcess.start(again(), STOP_TIMEOUT, () -> {});
      RunnableJar.removeLibraries();
      return OptionalInt.of(child.await());
    } catch (IOException e) {
      throw new ToolException("nova-kms needs a UTF-8 locale. Set LC_ALL=C.UTF-8");
    }
  }

  private static ProcessBuilder again() throws IOException {
    // In this locale, Java can pass only ASCII to another program.
    List<String> line = new ArrayList<>(List.of("/bin/sh", "-c", UNESCAPE, "nova-kms"));
    line.add(
        LauncherPipe.escaped(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
    line.add("-D" + PARENT_PROPERTY + "=" + ProcessHandle.current().pid());
    line.addAll(JavaWarnings.optionsOfChild());
    ProcessText.undecoded("cmdline").stream()
        .skip(1)
        .forEach(word -> line.add(LauncherPipe.escaped(reachable(word))));
    ProcessBuilder program = new ProcessBuilder(line);
    Map<String, String> environment = program.environment();
    System.getenv()
        .forEach(
            (name, value) -> {
              if (DESCRIPTOR.matcher(value).matches()) {
                environment.put(name, reachable(value));
              }
            });
    environment.put(CallerEnvironment.SAVED + LC_ALL, environment.getOrDefault(LC_ALL, ""));
    environment.put(LC_ALL, "C.UTF-8");
    return program;
  }

  /** Java passes no descriptors to a child, so a shell's {@code <(...)} needs another name. */
  private static String reachable(String word) {
    Matcher name = DESCRIPTOR.matcher(word);
    return name.matches() && Files.exists(Path.of("/proc/self" + name.group(2)))
        ? name.replaceFirst("$1/proc/" + ProcessHandle.current().pid() + "$2")
        : word;
  }
}
