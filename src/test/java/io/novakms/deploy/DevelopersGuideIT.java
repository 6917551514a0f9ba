package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands of the app developers' guide against the development node. */
@Tag("long")
class DevelopersGuideIT {
  private static final String ALTERED_FILE =
      """
      echo >> release.tar
      openssl dgst -sha384 -verify release.pem -signature release.sig release.tar && exit 1
      """;

  @Test
  void commandsRunAsTheyStand() throws Exception {
    String pages =
        GuideCommands.pages(
            "develop", "secrets", "run", "signing", "manage-keys", "app-in-enclave");
    String exported =
        "test \"$(cat secrets/SMTP_PORT)\" = 587 && test \"$(ls secrets | wc -l)\" = 3";
    pages += GuideCommands.block(exported);
    pages += GuideCommands.block(ALTERED_FILE) + GuideCommands.block(lockScriptRunTwice());

    String printed = GuideCommands.run("develop", pages, "nova-kms", "dev", "--port", "0", "--");

    assertThat(printed)
        .contains(
            "hello",
            "postgres://db.example/shop\nsk-example",
            "DB_PASSWORD",
            "Verified OK",
            "Verification failure",
            "The second instance: Another instance holds the lock.",
            "\"success\":true",
            "\"found\":true",
            "\"value\":\"aGVsbG8=\"");
  }

  /** Returns commands that run the guide's script, whose work is to run a second instance of it. */
  private static String lockScriptRunTwice() throws IOException {
    String section = GuideCommands.section("scripts", "## Hold a lock");
    String script = section.split("```bash\n")[1].split("```")[0];
    String work = "echo 'Do the work here, within ten minutes.'";
    return "second() (\n%s)\n(\n%s)"
        .formatted(
            script,
            GuideCommands.replaced(script, work, "echo \"The second instance: $(second)\""));
  }
}
