package io.novakms.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The manual's recipes say what the product does. */
class PoliciesDocTest {
  @Test
  void everyPolicyIsValidAndCausesNoWarning() throws IOException {
    assertThat(blocks("json"))
        .hasSize(2)
        .allSatisfy(policy -> assertThat(check(policy)).doesNotContain("Warning"));
  }

  @Test
  void outputOfPolicyCheckIsAsShown() throws IOException {
    assertThat(blocks("console").get(0).lines().skip(1))
        .containsExactlyElementsOf(check(blocks("json").get(0)).lines().toList());
  }

  private static String check(String policy) {
    return new TestShell().piping(policy).run("policy", "check", "-").ok().out();
  }

  private static List<String> blocks(String language) throws IOException {
    return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
        .matcher(Files.readString(Path.of("docs/policies.md")))
        .results()
        .map(block -> block.group(1))
        .toList();
  }
}
