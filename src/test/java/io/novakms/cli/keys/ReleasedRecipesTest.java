package io.novakms.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.cli.TestShell;
import io.novakms.crypto.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A released recipe must never change, because its output determines a funded address. */
class ReleasedRecipesTest {
  private static final Path FILE = Path.of("src/test/resources/released/policies/recipes.jsonl");

  @Test
  void everyCommandPrintsWhatItsReleasePrinted() throws IOException {
    List<JsonNode> recorded = Files.readAllLines(FILE).stream().map(StrictJson::value).toList();

    assertThat(recorded).hasSizeGreaterThanOrEqualTo(40);
    for (JsonNode line : recorded) {
      String command = line.get("command").textValue();

      assertThat(new TestShell().run((Object[]) command.split(" ")).ok().out())
          .as(command)
          .isEqualTo(line.get("output").textValue());
    }
  }
}
