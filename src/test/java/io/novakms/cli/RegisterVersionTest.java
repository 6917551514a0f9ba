package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** {@code registry register --version}, on a real EVM. */
@Tag("ci")
class RegisterVersionTest extends WithAppOnAnvil {
  @Test
  void walletMovesWithItsKeyAndUrlOnlyIfAVersionIsNamedAndOnlyOnce() {
    long before = transactions();
    assertThat(change("register", "--app=2", "--identity", keys).err())
        .contains("register --version", "on version 1, and the newest is 2");

    Result moved = change("register", "--app=2", "--wallet", wallet, "--version=v2").ok();
    change("register", "--app=2", "--identity", keys, "--version=2").ok();

    assertThat(moved.err()).contains("up to 10 seconds");
    assertThat(moved.out()).contains("2 ACTIVE, version 2, " + wallet + " https://shop.example");
    assertThat(transactions()).isEqualTo(before + 2);
    JsonNode versions = app(2).path("versions");
    assertThat(versions.at("/0/instances/0/status").asString()).isEqualTo("STOPPED");
    assertThat(versions.findValuesAsString("tee_pubkey"))
        .hasSize(2)
        .containsOnly(versions.at("/0/instances/0/tee_pubkey").asString());
  }

  @Test
  void walletIsNotStoppedForAVersionOrAnAppThatItCannotMoveTo() {
    change("enroll", "v2", "--app=2").ok();
    change("revoke", "--app=2", "--version=3").ok();
    long before = transactions();

    assertThat(moveTo("9").err()).contains("no version with the id 9");
    assertThat(moveTo("v9").err()).contains("no version called 'v9'");
    assertThat(moveTo("v2").err()).contains("several versions", "2, 3");
    assertThat(moveTo("3").err()).contains("is REVOKED");
    assertThat(change("register", "--app=1", "--identity", keys, "--version=1").err())
        .contains("of app 2 and not of app 1");
    assertThat(change("register", "--wallet", wallet, "--version=1").err()).contains("Check --app");
    assertThat(
            change(
                    "register",
                    "--app=2",
                    "--identity",
                    keys,
                    "--version=1",
                    "--url=https://b.example")
                .err())
        .contains("another key or URL");
    assertThat(
            shell
                .typing("no")
                .run("registry", "register", "--app=2", "--identity", keys, "--version=2")
                .err())
        .contains("not confirmed");
    assertThat(transactions()).isEqualTo(before);
  }

  @Test
  void sameCommandCompletesAMoveThatEndedAfterItsFirstTransaction() {
    change("remove", wallet).ok();

    assertThat(change("register", "--app=2", "--wallet", wallet, "--version=v2").ok().out())
        .contains("2 ACTIVE, version 2, " + wallet + " https://shop.example");
  }

  @Test
  void withoutAKeyBothTransactionsOfAMoveArePrintedInTheirOrder() {
    shell.with("NOVA_KMS_KEY_FILE", "");

    sendPrinted(moveTo("v2").ok().out());

    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> app(2).at("/versions/1/instances/0/wallet").asString(), wallet::equals);
  }

  private Result moveTo(String version) {
    return change("register", "--app=2", "--identity", keys, "--version", version);
  }
}
