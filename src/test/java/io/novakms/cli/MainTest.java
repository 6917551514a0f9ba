package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** The behavior that all subcommands share. */
class MainTest {
  private final TestShell shell = new TestShell();

  static Stream<String> commands() {
    Shell unused = new TestShell().shell(new ByteArrayOutputStream(), new ByteArrayOutputStream());
    return names(Main.commandLine(unused));
  }

  private static Stream<String> names(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getCommandSpec().qualifiedName()),
        command.getSubcommands().values().stream().flatMap(MainTest::names));
  }

  @ParameterizedTest
  @MethodSource("commands")
  void everyCommandHasHelpWithAnExampleOfItself(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.remove(0);
    words.add("--help");

    String help = shell.run(words.toArray()).ok().out();

    assertThat(help).startsWith("Usage: " + command).contains("--json", "Examples:");
    assertThat(help.substring(help.indexOf("Examples:"))).contains(command);
  }

  @Test
  void printsTheVersion() {
    assertThat(shell.run("--version").ok().out()).matches("nova-kms \\d+\\.\\d+\\.\\d+\\S*\\R");
  }

  @Test
  void helpListsTheExitCodes() {
    assertThat(shell.run("--help").ok().out()).containsPattern("Exit codes:\\R +0 +The command");
  }

  @Test
  void showsTheCommandsIfNoneIsGiven() {
    Result result = shell.run();

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains("Commands:", "completion");
  }

  @Test
  void suggestsTheCommandThatWasMeant() {
    Result result = shell.run("completoin");

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("Did you mean: nova-kms completion");
  }

  @Test
  void acceptsJsonBeforeAndAfterTheCommandAndWithATypographicDash() {
    String script = shell.run("completion").ok().out();

    assertThat(script).contains("complete -F", "--json");
    assertThat(shell.run("--json", "completion").json().path("script").asString())
        .isEqualTo(script);
    assertThat(shell.run("completion", "\u2014json").json().path("script").asString())
        .isEqualTo(script);
  }
}
