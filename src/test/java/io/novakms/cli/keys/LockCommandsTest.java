package io.novakms.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.DevApps;
import io.novakms.cli.Output;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.AppClient;
import io.novakms.testing.AuditLines;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The commands that set and lift locks, at the development node. */
class LockCommandsTest {
  private static DevCluster cluster;
  private static String owner;

  @AutoClose private final AuditLines audit = new AuditLines();

  @BeforeAll
  static void start() {
    cluster = new DevSetup().withApps(2).withGenerations(2).start();
    owner = cluster.description().at("/owner/wallet").asString();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void liftAll() {
    key("unlock", "--by", owner).ok();
    assertThat(key("locks").ok().out()).contains("no locks");
  }

  @Test
  void disabledKeyNeitherSignsNorIsDerivedButIsStillShown() {
    assertThat(key("disable", "agent", "--unused").ok().out())
        .contains("already fetched", "stored wallet");

    Result refused = shell().run("sign", "agent", "--message", "hello");
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.err()).containsIgnoringCase("disabled by " + owner);
    assertThat(shell().run("derive", "agent", "--generation", 1).status()).isEqualTo(1);
    key("show", "agent").ok();
    assertThat(key("locks").ok().out()).containsIgnoringCase(owner + " disabled 'agent' at 20");
    assertThat(key("enable", "agent").ok().out()).contains("is enabled");
    shell().run("sign", "agent", "--message", "hello").ok();
  }

  @Test
  void lockOnEncryptionCoversFormat1() {
    shell().run("derive", "nova-kms/encrypt/v1").ok();

    key("disable", "nova-kms/encrypt/v2").ok();

    assertThat(shell().run("derive", "nova-kms/encrypt/v1").err()).contains("was disabled by");
  }

  @Test
  void enableFailsWhileAShorterNameCoversTheKey() {
    key("disable", "agent", "--unused").ok();

    Result result = key("enable", "agent:7");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("still disabled", "disabled 'agent'");
    assertThat(key("enable", "agnet").ok().out()).contains("was not disabled");
  }

  @Test
  void minimumIsRaisedOnlyWithConsentAndLoweredWithout() {
    Result declined = shell().typing("no").run("key", "min-generation", 1, "--app", 2);
    assertThat(declined.status()).isEqualTo(2);
    assertThat(declined.err())
        .contains("Generation 0: ", "Capsule runtime", "Nothing was changed")
        .doesNotContain("Generation 1: ");
    assertThat(key("min-generation", 2, "--yes").err()).contains("from 0 to 1");
    shell().run("derive", "disk").ok();

    assertThat(key("min-generation", 1, "--yes", "--json").json().get("min_generation").asInt())
        .isOne();

    assertThat(shell().run("derive", "disk").err()).contains("minimum of 1");
    shell().run("derive", "disk", "--generation", 1).ok();
    key("min-generation", 0).ok();
    shell().run("derive", "disk").ok();
  }

  @Test
  void retiredKeyIsShownOnlyIfItsGenerationIsNamed() {
    key("min-generation", 1, "--yes").ok();

    Result refused = key("show", "deposits");

    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.out()).isEmpty();
    assertThat(refused.err()).contains("minimum of 1", "name its generation");
    key("show", "deposits", "--generation", 0).ok();
  }

  @Test
  void secretOfAnOlderGenerationIsNamed() {
    byte[] ciphertext = new byte[60];
    System.arraycopy(new byte[] {'N', 'K', 'E', 2}, 0, ciphertext, 0, 4);
    DevApps.app(cluster, 0).put("nova-kms/secrets/old.token", ciphertext, 0);

    Result refused = key("min-generation", 1, "--yes");

    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.err()).contains("old.token");
    shell().run("secret", "delete", "old.token", "--app", 2).ok();
  }

  @Test
  void misspelledNameIsLockedButFails() {
    shell().run("derive", "wallets", "--generation", 1).ok();

    Result result = key("disable", "walets");

    assertThat(result.status()).isEqualTo(4);
    assertThat(result.err()).contains("now locked", "still works", "--unused");
    assertThat(shell().run("derive", "walets").err()).contains("was disabled by");
    key("disable", "wallets:7").ok();
    key("disable", "wallets").ok();
  }

  @Test
  void nameThatACutListLacksIsUnknown() {
    AppClient other = DevApps.app(cluster, 1);
    for (int i = 0; i < 20; i++) {
      ObjectNode request = Output.object().put("path", i + "/" + "p".repeat(4_000));
      other.call("POST", "/kms/derive", Optional.of(request));
    }
    other.call("POST", "/kms/derive", Optional.of(Output.object().put("path", "q".repeat(4_000))));

    Result result = shell().run("key", "disable", "q".repeat(4_000), "--app", 3);

    assertThat(result.status()).isEqualTo(3);
    assertThat(result.err()).contains("now locked", "is incomplete", "--unused");
    shell().run("key", "disable", "0/" + "p".repeat(4_000), "--app", 3).ok();
  }

  @Test
  void nameOfASecretFailsAndNamesTheDeletion() {
    shell().piping("value").run("secret", "set", "api.key", "--app", 2).ok();

    Result result = key("disable", "api.key");

    assertThat(result.status()).isEqualTo(4);
    assertThat(result.err()).contains("stays readable", "'nova-kms secret delete api.key --app 2'");
  }

  @Test
  void listOfAMistypedAppIsRefusedAndClaimsNoLackOfUse() {
    Result result = shell().run("key", "list", "--app", 22);

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("no active app");
    assertThat(result.out()).isEmpty();
  }

  @Test
  void operatorCanLiftButNotSetLocksOfAnAppThatIsNotActive() {
    assertThat(shell().run("key", "disable", "agent", "--app", 22).err()).contains("no active app");
    assertThat(shell().run("key", "min-generation", 1, "--yes", "--app", 22).err())
        .contains("no active app");
    shell().run("key", "unlock", "--others", "--app", 22).ok();
  }

  @Test
  void everyChangeIsAnAuditEventThatNamesTheWallet() {
    key("disable", "agent", "--unused").ok();
    key("enable", "agent").ok();
    key("min-generation", 1, "--yes").ok();
    key("unlock", "--by", owner).ok();

    assertThat(audit.events())
        .filteredOn(event -> event.path("wallet").asString().equalsIgnoreCase(owner))
        .map(
            event ->
                Stream.of("event", "outcome", "key", "detail")
                    .map(field -> event.path(field).asString("-"))
                    .collect(Collectors.joining(" ")))
        .containsSubsequence(
            "key.disable ok agent -",
            "key.enable ok agent own lock",
            "key.min_generation ok - generation 1",
            "key.unlock ok - the locks of " + owner.toLowerCase(Locale.ROOT));
  }

  @Test
  void probeCannotBeDisabled() {
    assertThat(key("disable", "nova-kms/version").err()).contains("cannot be disabled");
  }

  private static Result key(Object... arguments) {
    return shell()
        .run(
            Stream.of(new Object[] {"key"}, arguments, new Object[] {"--app", 2})
                .flatMap(Stream::of)
                .toArray());
  }

  private static TestShell shell() {
    return DevApps.ownerShell(cluster)
        .with("NOVA_KMS_APP_KEYS", cluster.apps().get(0).files().directory());
  }
}
