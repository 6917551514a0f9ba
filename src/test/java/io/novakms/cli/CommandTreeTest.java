package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandTreeTest {
  private final Shell shell =
      new TestShell().shell(new ByteArrayOutputStream(), new ByteArrayOutputStream());

  @Test
  void firstArgumentSelectsOneBranch() {
    assertThat(branches("kv", "get", "policy")).containsExactly("kv");
  }

  /** The help, the suggestion after a typing error and the completion script name all commands. */
  @ParameterizedTest
  @ValueSource(strings = {"--help", "polcy", "completion"})
  void anyOtherFirstArgumentKeepsAllBranches(String first) {
    assertThat(branches(first, "kv")).isEqualTo(branches()).contains("kv", "policy", "completion");
  }

  private Set<String> branches(String... args) {
    return CommandTree.of(shell, args).getSubcommands().keySet();
  }
}
