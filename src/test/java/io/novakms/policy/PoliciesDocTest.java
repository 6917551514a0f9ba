package io.novakms.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.crypto.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The manual's recipes say what the product does. */
class PoliciesDocTest {
  private static final Path EXAMPLES = Path.of("docs/examples");
  private static final String PLACEHOLDER = "0x" + "3".repeat(40);
  private static final String RECOVERY = "0x" + "3".repeat(39) + "a";
  private static final String SAFE = "0x" + "5".repeat(39) + "a";

  @Test
  void everyRecipeWritesItsExampleWithoutAWarning() throws IOException {
    String manual =
        manual().replace("\\\n", "").replace("$RECOVERY", RECOVERY).replace("$SAFE", SAFE);
    for (MatchResult variable : matches("(?m)^ *([A-Z]+)=(\\w+)", manual)) {
      manual = manual.replace("$" + variable.group(1), variable.group(2));
    }
    List<MatchResult> recipes = matches("(?m)^ *nova-kms (policy new .*) > (\\S+)$", manual);

    assertThat(recipes).hasSize(4);
    for (MatchResult recipe : recipes) {
      String policy = new TestShell().run((Object[]) recipe.group(1).split(" +")).ok().out();
      String example = policy.replace(RECOVERY, PLACEHOLDER).replace(SAFE, "0x" + "5".repeat(40));
      assertThat(EXAMPLES.resolve(recipe.group(2))).hasContent(example);
      assertThat(strictCheck(policy)).isZero();
      assertThat(strictCheck(example)).as("the check of a copied example").isOne();
    }
  }

  @Test
  void wayOutOfThePayerIsItsLastThreeRules() throws IOException {
    JsonNode rules =
        StrictJson.value(Files.readString(EXAMPLES.resolve("agent.json"))).get("allow");

    assertThat(manual()).contains("In `payer`, those are the last three");
    for (int i = 0; i < rules.size(); i++) {
      assertThat(rules.get(i).toString().contains(PLACEHOLDER))
          .as("rule %d names the recovery address", i)
          .isEqualTo(i >= rules.size() - 3);
    }
  }

  @Test
  void handWrittenPolicyCausesNoWarning() throws IOException {
    assertThat(matches("(?s)```json\n(.*?)```", manual()))
        .isNotEmpty()
        .allSatisfy(block -> assertThat(strictCheck(block.group(1))).isZero());
  }

  private static int strictCheck(String policy) {
    return new TestShell().piping(policy).run("policy", "check", "-", "--strict").status();
  }

  private static String manual() throws IOException {
    return Files.readString(Path.of("docs/guide/policies.md"));
  }

  private static List<MatchResult> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().toList();
  }
}
