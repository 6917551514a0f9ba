package io.novakms.released;

import io.novakms.admin.ControlSurface;
import io.novakms.devnet.DevnetMain;
import io.novakms.testing.ControlTool;
import io.novakms.testing.ControlTool.Run;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What people and scripts rely on that run the project's programs. */
final class ProgramsSurface {
  private static final Path DEVNET =
      Path.of("src", "devnet", "java", "io", "novakms", "devnet", "DevnetMain.java");

  /** A property that the devnet reads, with its default and its limit where it has them. */
  private static final Pattern PROPERTY =
      Pattern.compile("\"(devnet\\.[a-z]+)\"(?:,\\s*([^)\\s]+?)(?:,\\s*([0-9_]+))?)?\\)");

  private ProgramsSurface() {}

  /** Commands, options, and exit statuses. */
  static Stream<String> lines() {
    return Stream.of(control(), devnet(), FilesSurface.files().flatMap(ProgramsSurface::script))
        .flatMap(lines -> lines);
  }

  private static Stream<String> control() {
    String program = "NodeControl";
    Map<String, Run> runs = ControlSurface.runs();
    return Stream.concat(
        Synopsis.ofUsage(program, runs.values().iterator().next().printed()),
        runs.entrySet().stream()
            .map(run -> program + ": status " + run.getValue().exit() + " for " + run.getKey()));
  }

  private static Stream<String> devnet() {
    Run refused = java(DevnetMain.class, "-Ddevnet.scene=unknown");
    return Stream.concat(
        Stream.of("mvn -Pdevnet: status " + refused.exit() + " where an option is wrong"),
        PROPERTY
            .matcher(FilesSurface.text(DEVNET))
            .results()
            .flatMap(
                found ->
                    Stream.of(
                        "takes " + found.group(1),
                        found.group(1) + " is " + found.group(2) + " where it is not set",
                        found.group(1) + " is " + found.group(3) + " at most"))
            .filter(line -> !line.contains(" null "))
            .map(line -> "mvn -Pdevnet: " + line));
  }

  private static Run java(Class<?> program, String... options) {
    return ControlTool.java(
        Map.of(),
        Stream.of(
                Stream.of(options),
                Stream.of("-cp", System.getProperty("java.class.path"), program.getName()))
            .flatMap(words -> words)
            .toList());
  }

  /** A script says at its head how it is run: {@code # name.sh ARGUMENT [ARGUMENT]}. */
  private static Stream<String> script(Path file) {
    String name = file.getFileName().toString();
    List<String> synopses =
        FilesSurface.text(file)
            .lines()
            .filter(line -> line.startsWith("#   " + name))
            .map(line -> line.substring("#   ".length()))
            .toList();
    String program = FilesSurface.slashed(file);
    return synopses.stream()
        .flatMap(
            line ->
                Stream.concat(
                    Synopsis.of(program, line),
                    isForOperators(program, line)
                        ? Stream.of(program + ": status " + status(file) + " without arguments")
                        : Stream.of()));
  }

  /** Those in images are run by these alone, and one that needs no arguments would do its work. */
  private static boolean isForOperators(String program, String synopsis) {
    return !program.contains("/docker/") && synopsis.matches("\\S+ [A-Z].*");
  }

  private static int status(Path script) {
    try {
      Process process =
          new ProcessBuilder("sh", script.toString())
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      return process.waitFor();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
