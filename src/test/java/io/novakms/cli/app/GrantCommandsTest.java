package io.novakms.cli.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.audit.AuditLog;
import io.novakms.cli.DevApps;
import io.novakms.cli.Output;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.AppClient;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The command as the issuer and as the holder of a grant, at the development node. */
class GrantCommandsTest {
  private static DevCluster cluster;

  @TempDir private Path directory;
  private Path job;
  private String wallet;

  @BeforeAll
  static void start() {
    cluster = new DevSetup().withApps(2).start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void createKeys() {
    job = directory.resolve("job");
    wallet = app().run("init-app", job, "--json").json().path("wallet").asString();
  }

  @Test
  void holderNeedsNoPinAndGetsOnlyItsRights() throws IOException {
    app().piping("7").run("kv", "put", "orders/1").ok();
    issue("reader", "read:orders/*", "write:inbox");

    assertThat(holder().run("kv", "get", "orders/1").ok().out()).isEqualTo("7");
    holder().piping("8").run("kv", "put", "inbox").ok();
    Result refused = holder().piping("8").run("kv", "put", "orders/1");
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.err()).contains("write:orders/1");
  }

  @Test
  void holderUsesThePinOfItsGrantEvenUnderNone() throws IOException {
    issue("pinned", "derive:a");
    edit(grant -> grant.put("cluster_key", "0x" + "11".repeat(20)));

    assertThat(holder().run("derive", "a", "--cluster-key", "none").err()).contains("certificate");
    String pin = cluster.description().path("cluster_key").asString();
    holder().run("derive", "a", "--cluster-key", pin).ok();
  }

  @Test
  void instanceOfAnotherAppIsNamedAndGetsTheGrantingAppsKey() throws IOException {
    Path other = cluster.apps().get(1).files().directory();
    for (String file : List.of("wallet.key", "tee.key")) {
      Files.write(job.resolve(file), Files.readAllBytes(other.resolve(file)));
    }
    TeeKeys keys = cluster.apps().get(1).keys();
    Files.writeString(
        job.resolve("identity.json"),
        "{\"wallet\":\"%s\",\"teePubkey\":\"%s\"}"
            .formatted(keys.walletKey().wallet(), keys.envelopeKeys().publicKey().hex()));

    assertThat(issue("shared", "derive:a").at("/holder/app_id").asInt()).isEqualTo(3);
    assertThat(holder().run("derive", "a").ok().out()).isEqualTo(app().run("derive", "a").out());
  }

  @Test
  void emptyOrForeignGrantStopsTheCommand() throws IOException {
    issue("foreign", "derive:a");
    Result foreign =
        app().with("NOVA_KMS_CLIENT_GRANT_FILE", job.resolve("grant.json")).run("derive", "a");
    Files.writeString(job.resolve("grant.json"), "");

    assertThat(foreign.err()).contains("is for other keys");
    assertThat(holder().run("derive", "a").err()).contains("Issue the grant again");
  }

  @Test
  void blankOrContradictingVariableStopsTheCommand() throws IOException {
    Path first = Files.writeString(directory.resolve("first"), issue("a", "derive:a").toString());
    issue("b", "derive:a");

    assertThat(holder().with("NOVA_KMS_CLIENT_GRANT_FILE", first).run("derive", "a").err())
        .contains("names another grant");
    assertThat(app().with("NOVA_KMS_CLIENT_GRANT_FILE", "").run("derive", "a").err())
        .contains("is empty");
  }

  @Test
  void holderSetsAndImportsSecretsThatItCannotList() throws IOException {
    issue("ci", "set-secret:db.*");

    holder().piping("one").run("secret", "set", "db.a").ok();
    holder()
        .piping("{\"db.b\":\"two\",\"db.c\":\"three\"}")
        .run("secret", "import", "-", "--replace")
        .ok();

    assertThat(app().run("kv", "get", "nova-kms/secrets/db.c").ok().out()).isEqualTo("three");
    assertThat(holder().run("secret", "list").err()).contains("inspect");
    assertThat(holder().piping("x").run("secret", "set", "db.a", "--app", 3).err())
        .contains("is from app 2");
  }

  @Test
  void holderEncryptsForTheAppAndDecryptsOnlyWithThatRight() throws IOException {
    issue("inbound", "encrypt");
    String sealed = holder().piping("hello").run("encrypt").ok().out();

    assertThat(app().piping(sealed).run("decrypt").ok().out()).isEqualTo("hello");
    assertThat(holder().piping(sealed).run("decrypt").status()).isEqualTo(1);
    assertThat(holder().piping("x").run("encrypt", "--erasable-key", "none").status()).isEqualTo(4);
    issue("inbound", "decrypt");
    assertThat(holder().piping(sealed).run("decrypt").ok().out()).isEqualTo("hello");
  }

  @Test
  void auditorSeesGrantsWithTheirUseAndTheAdmins() throws IOException {
    issue("unused", "encrypt");
    issue("auditor", "inspect");

    holder().run("secret", "admins", "--app", 2).ok();
    holder().run("secret", "list").ok();

    assertThat(holder().run("key", "list").ok().out().replaceAll(" +", " "))
        .contains("grant unused - - - none noted")
        .containsPattern("grant auditor - - - 20\\S+:00:00Z");
  }

  @Test
  void instanceAndOwnerEndTheGrantsSoFar() throws IOException {
    Path keys = cluster.apps().getFirst().files().directory();
    for (List<Object> who :
        List.<List<Object>>of(List.of("--app-keys", keys), List.of("--app", 2))) {
      issue("leaked", "derive:a");
      holder().run("derive", "a").ok();

      app().run("grant", "revoke", "leaked", who.getFirst(), who.getLast()).ok();

      assertThat(holder().run("derive", "a", "--json").err()).contains("grant_ended");
    }
    assertThat(app().run("key", "locks", "--app", 2).ok().out())
        .contains("revoked the grants named 'leaked'");
    assertThat(app().run("grant", "revoke", "leaked", "--app-keys", keys, "--app", 3).err())
        .contains("belong to app 2");
  }

  @Test
  void revokingAMisspelledNameFails() {
    Path keys = cluster.apps().getFirst().files().directory();
    assertThat(app().run("grant", "revoke", "typo", "--app-keys", keys).status()).isEqualTo(4);
    assertThat(app().run("grant", "revoke", "typo", "--app", 2).status()).isEqualTo(4);
    app().run("grant", "revoke", "typo", "--app", 2, "--unused").ok();
  }

  @Test
  void revokingANameThatACutListLacksIsUndecided() throws IOException {
    ObjectNode terms = Output.object().put("valid_seconds", 60);
    terms.set("holder", issue("model", "encrypt").get("holder"));
    terms.putArray("allow").add("encrypt");
    AppClient other = DevApps.app(cluster, 1);
    String name = "";
    // About 370 such names fill an app's list.
    for (int i = 100; i < 500; i++) {
      name = "g".repeat(125) + i;
      other.call("POST", "/kms/grants/issue", Optional.of(terms.deepCopy().put("name", name)));
    }

    Result result = app().run("grant", "revoke", name, "--app", 3);

    assertThat(result.status()).isEqualTo(3);
    assertThat(result.err()).contains("now revoked", "is incomplete", "--unused");
    app().run("grant", "revoke", name, "--app", 3, "--unused").ok();
  }

  @Test
  void showExplainsTheRightsWithoutACluster() throws IOException {
    issue("report", "secret:db.*", "sign:treasury");

    assertThat(new TestShell().run("grant", "show", job).ok().out())
        .contains("'report' lets the keys of " + wallet + " act for app 2", "It ends at 20")
        .contains("read secrets that start with 'db.'", "named 'treasury' or 'treasury:...'");
  }

  @Test
  void holderIsWarnedOnlyShortlyBeforeALongGrantEnds() throws IOException {
    issue("long", "derive:a");
    assertThat(holder().run("derive", "a").ok().err()).isEmpty();

    edit(grant -> grant.put("issued_at", grant.path("issued_at").asLong() - 300 * 86_400));

    assertThat(holder().run("derive", "a").ok().err()).contains("Warning: the grant");
  }

  @Test
  void appEnvNamesTheGrantBesideTheKeys() throws IOException {
    issue("env", "encrypt");

    JsonNode variables = app().run("app-env", job, "--node", cluster.url(), "--json").json();

    assertThat(variables.path("NOVA_KMS_CLIENT_GRANT_FILE").asString()).endsWith("grant.json");
  }

  @Test
  void auditSelectsByGrantHolderAndIssuer() throws IOException {
    try (LogLines lines = new LogLines(AuditLog.LOGGER)) {
      String issuer = issue("audited", "derive:a").path("issuer").asString();
      holder().run("derive", "a").ok();
      app().run("derive", "b").ok();
      Path log = Files.write(directory.resolve("audit.log"), lines.lines());

      for (String filter : List.of("--grant=audited", "--holder=" + wallet, "--issuer=" + issuer)) {
        assertThat(new TestShell().run("audit", log, filter).out())
            .contains("grant.issue", "\"path\":\"a\"")
            .doesNotContain("\"path\":\"b\"");
      }
      assertThat(new TestShell().run("audit", log, "--wallet", issuer).out())
          .contains("\"path\":\"a\"", "\"path\":\"b\"");
    }
  }

  private JsonNode issue(String name, String... rights) throws IOException {
    List<Object> words =
        new ArrayList<>(List.of("grant", "issue", name, "--to", job, "--valid=30d"));
    Stream.of(rights).forEach(right -> words.add("--allow=" + right));
    String grant = app().run(words.toArray()).ok().out();
    Files.writeString(job.resolve("grant.json"), grant);
    return StrictJson.object(grant);
  }

  private void edit(Consumer<ObjectNode> change) throws IOException {
    ObjectNode grant = StrictJson.object(Files.readString(job.resolve("grant.json")));
    change.accept(grant);
    Files.writeString(job.resolve("grant.json"), grant.toString());
  }

  private static TestShell app() {
    return DevApps.ownerShell(cluster)
        .with("NOVA_KMS_APP_KEYS", cluster.apps().getFirst().files().directory());
  }

  private TestShell holder() {
    return new TestShell()
        .with("NOVA_KMS_SETTINGS", DevSetup.settingsFile(cluster))
        .with("NOVA_KMS_APP_KEYS", job);
  }
}
