package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
    shell.piping("piped\n").with("PW", "set").typing("typed");

    assertThat(new String(input().password(PIPE, "PW"))).isEqualTo("piped");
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

  private Input input() {
    return new Input(shell.shell(new ByteArrayOutputStream(), new ByteArrayOutputStream()));
  }
}
