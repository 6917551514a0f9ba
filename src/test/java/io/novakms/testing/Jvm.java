package io.novakms.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Other JVMs that a test starts. They live for seconds, so they do without a second compiler. */
public final class Jvm {
  /** The {@code java} that runs the tests. */
  public static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();

  private static final long LONGEST_MINUTES = 10;

  private Jvm() {}

  /** The command line of {@code java} with these arguments. */
  public static List<String> line(List<String> arguments) {
    List<String> line =
        new ArrayList<>(
            List.of(JAVA, "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED"));
    if (!arguments.contains("-XX:+UseG1GC")) {
      line.add("-XX:+UseSerialGC");
    }
    line.addAll(arguments);
    return line;
  }

  /**
   * Returns the process of {@code main}, on the tests' class path. Its standard error is appended
   * to {@code target/child-jvms.log}, because Maven would print it on the console.
   */
  public static ProcessBuilder of(List<String> options, Class<?> main, Object... arguments) {
    List<String> line = line(options);
    line.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
    for (Object argument : arguments) {
      line.add(argument.toString());
    }
    return new ProcessBuilder(line)
        .redirectError(
            ProcessBuilder.Redirect.appendTo(Path.of("target", "child-jvms.log").toFile()));
  }

  /**
   * What {@code main} prints to its standard output.
   *
   * @throws AssertionError where it does not end with 0, within ten minutes
   */
  public static String output(List<String> options, Class<?> main, Object... arguments)
      throws IOException, InterruptedException {
    Process process = of(options, main, arguments).start();
    process
        .onExit()
        .orTimeout(LONGEST_MINUTES, TimeUnit.MINUTES)
        .exceptionally(late -> process.destroyForcibly());
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(printed).isZero();
    return printed;
  }
}
