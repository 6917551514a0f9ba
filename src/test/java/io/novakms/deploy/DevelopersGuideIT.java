package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands of the app developers' guide against the development node. */
@Tag("ci")
class DevelopersGuideIT {
  @Test
  void commandsRunAsTheyStand() throws Exception {
    String pages = GuideCommands.pages("develop", "secrets", "run", "signing", "app-in-enclave");
    String exported =
        "test \"$(cat secrets/SMTP_PORT)\" = 587 && test \"$(ls secrets | wc -l)\" = 3";
    pages += GuideCommands.block(exported);

    String printed = GuideCommands.run("develop", pages, "nova-kms", "dev", "--port", "0", "--");

    assertThat(printed)
        .contains(
            "hello",
            "postgres://db.example/shop\nsk-example",
            "DB_PASSWORD",
            "Verified OK",
            "\"success\":true",
            "\"found\":true",
            "\"value\":\"aGVsbG8=\"");
  }
}
