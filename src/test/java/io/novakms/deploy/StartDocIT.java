package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.OrphanGuard;
import io.novakms.testing.BuiltWar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands of {@code docs/start.md}, as they stand, one after the other. */
@Tag("long")
class StartDocIT {
  private static final Path DIRECTORY = Path.of("target", "clusters", "start").toAbsolutePath();
  private static final Pattern COMMANDS = Pattern.compile("(?s)```sh\n(.*?)```");
  private static final String ALERT = "## Optional: the first alert";
  private static final long MINUTES = 20;

  /** What the commands leave running ends with the shell, which waits for it. */
  private static final String SHELL =
      "set -eu\ntrap 'kill $(jobs -p) 2> /dev/null || :; wait' EXIT\n";

  @Test
  void clusterOfOnesOwnHasAFirstValueAndAFirstAlert() throws Exception {
    boolean alerts = Tool.isThere("prometheus");
    String page = Files.readString(Path.of("docs", "start.md"));

    String printed = run(alerts ? page : page.substring(0, page.indexOf(ALERT)));

    assertThat(printed).contains("3 of 3 members serve", "hello, cluster");
    Assumptions.assumeTrue(alerts, "no alert was waited for: there is no prometheus on the PATH");
    assertThat(printed).contains("\"alertname\":\"KmsNodeDown\"");
  }

  private static String run(String page) throws IOException, InterruptedException {
    if (Files.exists(DIRECTORY)) {
      Tool.run("rm", "-r", DIRECTORY.toString());
    }
    Path empty = Files.createDirectories(DIRECTORY.resolve("empty"));
    Path script = DIRECTORY.resolve("start.sh");
    Path output = DIRECTORY.resolve("start.log");
    List<String> commands =
        COMMANDS.matcher(page).results().map(MatchResult::group).map(StartDocIT::inner).toList();
    Files.writeString(script, SHELL + commands.stream().collect(Collectors.joining("\n")));
    ProcessBuilder shell = new ProcessBuilder("bash", script.toString()).directory(empty.toFile());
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

  private static String inner(String block) {
    return block.substring(block.indexOf('\n') + 1, block.length() - "```".length());
  }
}
