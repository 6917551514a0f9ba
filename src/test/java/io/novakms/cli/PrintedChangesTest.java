package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** The owner's commands without its key. {@code registry-owner.js} gives them to a real Safe. */
@Tag("ci")
class PrintedChangesTest extends WithAppOnAnvil {
  @Test
  void appsThatWaitInOneQueueEachGetTheirOwnVersion() {
    shell.with("NOVA_KMS_KEY_FILE", "");
    for (int round = 0; round < 2; round++) {
      long before = transactions();
      sendPrinted(
          change("enroll", "a", "--new-app").ok().out()
              + change("enroll", "b", "--new-app").ok().out());
      await().atMost(Duration.ofSeconds(30)).until(() -> transactions() == before + 2);
    }

    assertThat(app(3).findValuesAsString("name")).containsExactly("a", "a");
    assertThat(app(4).findValuesAsString("name")).containsExactly("b", "b");
  }

  @Test
  void onlyTheRemovalOfAnAppsInstancePointsToTheRunbook() {
    Path runbook = Path.of("docs/guide/leaked-app-key.md");
    change("enroll", "1.0").ok();
    String node = register("node", 1, 1);
    shell.with("NOVA_KMS_KEY_FILE", "");

    assertThat(change("remove", wallet).ok().err()).contains(runbook.toString());
    assertThat(change("remove", node).ok().err()).doesNotContain(runbook.toString());
    assertThat(runbook).exists();
  }

  @Test
  void newAppIsNeverTheKmsItself() {
    JsonNode added =
        change("enroll", app(1).path("name").asString(), "--new-app", "--force", "--json").json();

    assertThat(added.path("app_id").asInt()).isEqualTo(3);
  }

  @Test
  void batchSendsNothingAndReplacesNoFile() throws IOException {
    Path file = directory.resolve("batch.json");
    long before = transactions();

    assertThat(change("reset-hash", "--safe-batch", file).ok().err())
        .contains("nothing to reset", "was not written");
    assertThat(
            change("remove", wallet, "--safe-batch", file, "--key", directory.resolve("owner.key"))
                .err())
        .contains("can't be combined");
    Result moved =
        change("register", "--app=2", "--identity", keys, "--version=2", "--safe-batch", file);
    assertThat(change("remove", wallet, "--safe-batch", file).err()).contains("already exists");

    assertThat(StrictJson.value(Files.readString(file)).findValues("data"))
        .hasSize(2)
        .isEqualTo(
            moved.ok().out().lines().map(line -> StrictJson.value(line).get("data")).toList());
    assertThat(transactions()).isEqualTo(before);
  }
}
