package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Where secrets come from. */
class InputTest {
  private static final Optional<Path> PIPE = Optional.of(Path.of("-"));
  private static final Optional<Path> NO_FILE = Optional.empty();

  private final TestShell shell = new TestShell();
  @TempDir private Path directory;

  @Test
  void passwordFileWinsAndLosesItsByteOrderMarkAndLineEnd() throws IOException {
    Path file = directory.resolve("password");
    Files.writeString(file, "\ufeff two words \r\n", StandardCharsets.UTF_16LE);
    shell.with("PW", "other").typing("other");

    assertThat(new String(input().password(Optional.of(file), "PW"))).isEqualTo(" two words ");
  }

  @Test
  void passwordComesFromStandardInputThenTheEnvironmentThenThePrompt() {
    shell.piping("piped\n").with("PW", "set");

    assertThat(new String(input().password(PIPE, "PW"))).isEqualTo("piped");
    shell.typing("typed");
    assertThat(new String(input().password(NO_FILE, "PW"))).isEqualTo("set");
    assertThat(new String(input().password(NO_FILE, "UNSET"))).isEqualTo("typed");
  }

  @Test
  void missingPasswordNamesEveryWayToGiveIt() {
    assertThatThrownBy(() -> input().password(NO_FILE, "PW"))
        .hasMessageContainingAll("--password-file", "PW", "terminal");
  }

  @Test
  void rejectsNewPasswordThatIsRepeatedDifferently() {
    shell.typing("first", "second");

    assertThatThrownBy(() -> input().newPassword(NO_FILE, "PW")).hasMessageContaining("differ");
  }

  @Test
  void pipedSecretKeepsEveryByteUpToTheLimit() {
    shell.piping("abc\n");

    assertThat(input().secret(NO_FILE, "Value: ", 4)).asString().isEqualTo("abc\n");
    assertThatThrownBy(() -> input().secret(NO_FILE, "Value: ", 3))
        .hasMessage("standard input is longer than the limit of 3 bytes");
  }

  @Test
  void confirmationNeedsATerminalAndTheWordYes() {
    assertThatThrownBy(() -> input().confirms("Send?")).hasMessageContaining("--yes");
    shell.typing("y", " Yes ");

    assertThat(input().confirms("Send?")).isFalse();
    assertThat(input().confirms("Send?")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"-", "/dev/stdin"})
  void standardInputServesOnlyOneOption(String name) {
    Input input = input();
    input.bytes(Path.of("-"), 10);

    assertThatThrownBy(() -> input.bytes(Path.of(name), 10)).hasMessageContaining("only once");
  }

  @Test
  void optionsOfOneCommandShareStandardInput() {
    try (DevCluster cluster = new DevSetup().start()) {
      cluster
          .description()
          .path("env")
          .properties()
          .forEach(variable -> shell.with(variable.getKey(), variable.getValue().asString()));
      shell.piping("{\"policy\": 1, \"callers\": {\"min_version\": 1}}");

      TestShell.Result result =
          shell.run("sign", "key", "--algorithm", "p384", "--policy", "-", "--file", "-");

      assertThat(result.status()).isEqualTo(2);
      assertThat(result.err()).contains("only once");
    }
  }

  private Input input() {
    return new Input(shell.shell(new ByteArrayOutputStream(), new ByteArrayOutputStream()));
  }
}
