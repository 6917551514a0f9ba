package io.novakms.cli;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Java prints its warnings on standard output. The launcher script redirects them, but a runnable
 * jar can't give Java any options. It can only notice the warning that appears without any option:
 * a process with the same id, in a container that shares {@code /tmp}, has locked the file of
 * Java's performance counters.
 */
final class JavaWarnings {
  private static final List<String> TO_STANDARD_ERROR =
      List.of("-Xlog:disable", "-Xlog:all=warning:stderr");
  private static final String OF_PARENT = "nova-kms.parent-warned";
  private static final Pattern PREVENTING =
      Pattern.compile(
          "-Xlog:(disable|all=off(:stdout)?)|-XX:(-UsePerfData|\\+PerfDisableSharedMem)");

  private JavaWarnings() {}

  /** Returns the options for a second JVM that continues this one's command. */
  static List<String> optionsOfChild() {
    List<String> options = new ArrayList<>(TO_STANDARD_ERROR);
    options.add("-D" + OF_PARENT + "=" + areInOutput());
    return options;
  }

  /** Returns the exit status of a command that has printed a product, such as a key. */
  static int checked(int status, PrintStream err) {
    if (status != ExitCode.OK.number() || !areInOutput()) {
      return status;
    }
    err.println(
        "Java has printed a warning on standard output, so do not use the result. Start the jar"
            + " with 'java "
            + String.join(" ", TO_STANDARD_ERROR)
            + " -jar'. Any change that the command made has taken effect");
    return ExitCode.OUTPUT_LOST.number();
  }

  private static boolean areInOutput() {
    return Boolean.getBoolean(OF_PARENT)
        || RunnableJar.file().isPresent()
            && areCountersOfAnother()
            && ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .noneMatch(PREVENTING.asMatchPredicate());
  }

  private static boolean areCountersOfAnother() {
    String name =
        "/hsperfdata_" + System.getProperty("user.name") + "/" + ProcessHandle.current().pid();
    try {
      return Files.isWritable(Path.of("/tmp" + name))
          && !Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1)
              .contains("/hsperfdata_");
    } catch (IOException | InvalidPathException e) {
      // Only Linux locks that file.
      return false;
    }
  }
}
