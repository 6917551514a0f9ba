package io.novakms.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell;
import io.novakms.crypto.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A released recipe must never change, because its output determines a funded address. */
class ReleasedRecipesTest {
  private static final Path FILE = Path.of("src/test/resources/released/policies/recipes.jsonl");

  @Test
  void everyCommandPrintsWhatItsReleasePrinted() throws IOException {
    List<JsonNode> recorded = Files.readAllLines(FILE).stream().map(StrictJson::value).toList();

    assertThat(recorded).hasSizeGreaterThanOrEqualTo(40);
    for (JsonNode line : recorded) {
      String command = line.get("command").stringValue();
      String released = line.get("output").stringValue();
      TestShell.Result unchanged = run(command);

      assertThat(run(command + " --accept-warnings").ok().out()).as(command).isEqualTo(released);
      assertThat(unchanged.out()).as(command).isEqualTo(unchanged.status() == 0 ? released : "");
      if (unchanged.status() != 0) {
        assertThat(unchanged.err()).as(command).contains("add only --accept-warnings");
      }
    }
  }

  private static TestShell.Result run(String command) {
    return new TestShell().run((Object[]) command.split(" "));
  }
}
