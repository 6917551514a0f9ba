package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** {@code registry revoke}, {@code deprecate}, {@code reinstate} and {@code apps}. */
@Tag("ci")
class RegistryStatusTest extends WithAppOnAnvil {
  @Test
  void revokingAVersionListsItsActiveInstancesBeforeItAsksAndCanBeUndone() {
    String stopped = register("stopped", 2, "v1");
    change("remove", stopped).ok();
    String newer = register("newer", 2, "v2");
    long before = transactions();

    Result declined = shell.typing("no").run("registry", "revoke", "--app=2", "--version=v1");
    assertThat(declined.out()).contains("locks out", wallet).doesNotContain(stopped, newer);
    assertThat(transactions()).isEqualTo(before);

    assertThat(change("revoke", "--app=2", "--version=v1").ok().out())
        .contains("REGISTRY_CACHE_TTL_SECONDS");
    assertThat(change("revoke", "--app=2", "--version=1").ok().out()).contains("REVOKED already");
    assertThat(change("deprecate", "--app=2", "--version=1").err()).contains("lift the revocation");
    assertThat(transactions()).isEqualTo(before + 1);
    assertThat(app(2).at("/versions/0/status").asString()).isEqualTo("REVOKED");
    assertThat(app(2).at("/versions/1/status").asString()).isEqualTo("ENROLLED");

    JsonNode undone = change("reinstate", "--app=2", "--version=1", "--json").json();
    assertThat(undone.path("gain_access").findValuesAsString("wallet")).containsExactly(wallet);
    assertThat(app(2).at("/versions/0/status").asString()).isEqualTo("ENROLLED");
  }

  @Test
  void deprecatedVersionKeepsItsAccessAndADeprecatedAppLosesIt() {
    assertThat(change("deprecate", "--app=2", "--version=v1").ok().out())
        .contains("no instance loses");
    assertThat(app(2).at("/versions/0/status").asString()).isEqualTo("DEPRECATED");

    JsonNode off = change("deprecate", "--app=2", "--json").json();
    assertThat(off.path("lose_access").findValuesAsString("wallet")).containsExactly(wallet);
    assertThat(app(2).path("status").asString()).isEqualTo("INACTIVE");

    change("revoke", "--app=2").ok();
    assertThat(app(2).path("status").asString()).isEqualTo("REVOKED");
    assertThat(change("reinstate", "--app=2").ok().out()).contains("admits", wallet, "is ACTIVE");
  }

  @Test
  void lastNodesAndTheAppOfTheKmsNeedForce() {
    change("enroll", "old").ok();
    change("enroll", "new").ok();
    register("a", 1, "old");
    register("b", 1, "old");
    String last = register("c", 1, "new");

    assertThat(change("revoke", "--version=old").ok().err()).contains("from 3 to 1 at once");
    assertThat(change("deprecate", "--version=new").ok().err()).contains("none can set");
    long before = transactions();
    Result refused = change("revoke", "--version=new");
    assertThat(refused.status()).isEqualTo(2);
    assertThat(refused.out()).contains(last);
    assertThat(refused.err()).contains("closes the last nodes", "--force");
    assertThat(change("revoke", "--app=1").err()).contains("the KMS itself", "--force");
    assertThat(change("revoke").err()).contains("Name what to revoke");
    assertThat(change("revoke", "--app=9").err()).contains("no app");
    assertThat(transactions()).isEqualTo(before);

    change("revoke", "--version=new", "--force").ok();
    assertThat(app(1).at("/versions/1/status").asString()).isEqualTo("REVOKED");
  }

  @Test
  void withoutAKeyOnlyTheTransactionIsOnStandardOutput() {
    shell.with("NOVA_KMS_KEY_FILE", "");

    Result printed = change("revoke", "--app=2").ok();

    assertThat(printed.err()).contains("locks out", wallet);
    assertThat(app(2).path("status").asString()).isEqualTo("ACTIVE");
    sendPrinted(printed.out());
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> app(2).path("status").asString(), "REVOKED"::equals);
  }

  @Test
  void appsListsEveryAppWithItsVersionsAndInstances() {
    String measurement = "0x" + "ab".repeat(32);
    change("enroll", "bank\u001b[2J", "--new-app", "--measurement", measurement).ok();

    assertThat(shell.run("registry", "apps").ok().out())
        .containsSubsequence(
            "app        1 ACTIVE",
            "app        2 ACTIVE, 'v1'",
            " version   1 ENROLLED, 'v1'",
            "  instance 1 ACTIVE, version 1, " + wallet,
            " version   2 ENROLLED, 'v2'",
            "app        3 ACTIVE, 'bank?[2J'",
            measurement);
  }
}
