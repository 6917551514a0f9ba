package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.OrphanGuard;
import io.novakms.testing.BuiltWar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs the commands of the guide as they stand, in one shell and an empty directory. Blocks that
 * are marked {@code sh} run. Those marked {@code bash} need root, an enclave or another machine.
 * Steps that the guide gives in words can use the functions of {@code guide/reader.sh}.
 */
final class GuideCommands {
  private static final Pattern COMMANDS = Pattern.compile("(?s)```sh\n(.*?)```");
  private static final long MINUTES = 60;

  /** Whatever the commands leave running ends with the shell, which waits for it. */
  private static final String SHELL =
      "set -eu\ntrap 'kill $(jobs -p) 2> /dev/null || :; wait' EXIT\n";

  private GuideCommands() {}

  /** Returns the text of the guide's pages with these names. */
  static String pages(String... names) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String name : names) {
      text.append(Files.readString(Path.of("docs", "guide", name + ".md")));
    }
    return text.toString();
  }

  /** Returns the section of a page from {@code heading} up to the next heading. */
  static String section(String page, String heading) throws IOException {
    String text = pages(page);
    assertThat(text).containsOnlyOnce(heading);
    return text.substring(text.indexOf(heading)).split("\n##", 2)[0];
  }

  /** Returns a block that runs {@code commands}. */
  static String block(String commands) {
    return "\n```sh\n" + commands + "\n```\n";
  }

  /** Returns a block that runs a script of {@code src/test/resources}. */
  static String script(String name) throws IOException {
    return block(Files.readString(Path.of("src", "test", "resources", name)));
  }

  /** Replaces {@code passage}, and fails unless the text has it exactly once. */
  static String replaced(String text, String passage, String replacement) {
    assertThat(text).containsOnlyOnce(passage);
    return text.replace(passage, replacement);
  }

  /** Inserts the commands that do what the reader is told in words, by the key of each step. */
  static String following(String text, Map<String, String> steps) {
    String result = text;
    for (Map.Entry<String, String> step : steps.entrySet()) {
      result = replaced(result, step.getKey(), step.getKey() + block(step.getValue()));
    }
    return result;
  }

  /** Returns a Bash script that runs the commands in {@code text}, and ends at a failure. */
  static String shellScript(String text) throws IOException {
    return SHELL
        + COMMANDS
            .matcher(script("guide/reader.sh") + text)
            .results()
            .map(block -> block.group(1))
            .collect(Collectors.joining("\n"));
  }

  /**
   * Runs the commands in {@code text}, which must all succeed, and returns their output.
   *
   * @param name names the directory under {@code target/clusters}
   * @param wrapper arguments of {@code env}: variables, and a command that starts the shell
   */
  static String run(String name, String text, String... wrapper)
      throws IOException, InterruptedException {
    Path directory = Path.of("target", "clusters", name).toAbsolutePath();
    if (Files.exists(directory)) {
      Tool.run("rm", "-r", directory.toString());
    }
    Path empty = Files.createDirectories(directory.resolve("empty"));
    Path script = directory.resolve("commands.sh");
    Path output = directory.resolve("commands.log");
    Files.writeString(script, shellScript(text));

    List<String> line = new ArrayList<>(List.of("env"));
    line.addAll(List.of(wrapper));
    line.addAll(List.of("bash", script.toString()));
    ProcessBuilder shell = new ProcessBuilder(line).directory(empty.toFile());
    Path target = BuiltWar.path().toAbsolutePath().getParent();
    String programs = target.resolve("bin") + ":" + target.resolve("npm/node_modules/.bin");
    shell.environment().merge("PATH", programs, (others, first) -> first + ":" + others);
    shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
    shell.environment().put("RELEASE", target.getParent().toString());
    Process process = shell.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    OrphanGuard.ofThisJvm().add(process.toHandle());
    try {
      boolean ended = process.waitFor(MINUTES, TimeUnit.MINUTES);
      String printed = Files.readString(output);
      assertThat(ended).as("ended in time, after: %s", printed).isTrue();
      assertThat(process.exitValue()).as(printed).isZero();
      return printed;
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      OrphanGuard.ofThisJvm().drop(process.toHandle());
    }
  }
}
