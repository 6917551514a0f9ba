package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.devnet.DevChain;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.registrar.OwnerCalls;
import io.novakms.registry.ScriptedProvider;
import io.novakms.tool.SettingsFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms registry import} on a real EVM. */
@Tag("ci")
class RegistryImportTest extends OnAnvil {
  private static final String OWNER = DevChain.OWNER.address();

  private final ObjectNode export = Output.object();

  /** As releases before 1.9.0 wrote it, without {@code kms_app_id}. App 3 is missing. */
  @BeforeEach
  void describeTheFormerRegistry() {
    deploy().ok();
    version(app(1, "nova-kms", "ACTIVE", OTHER), 1, "DEPRECATED");
    version(app(2, "shop", "ACTIVE", OWNER), 1, "ENROLLED");
    version(app(4, "caf\u00e9 \"old\"", "REVOKED", OTHER), 1, "REVOKED");
  }

  @Test
  void keepsEveryRecordAndRevokesTheGapsInAFileThatPowerShellSaved() throws IOException {
    version(app(5, "paused", "INACTIVE", OWNER), 2, "ENROLLED");
    Path file = directory.resolve("saved.json");
    Files.writeString(file, "\ufeff" + export + "\r\n", StandardCharsets.UTF_16LE);

    Result result = change("import", file).ok();

    assertThat(result.out())
        .containsSubsequence("will", "app 3 as a placeholder", "sent", "compared");
    assertThat(result.err()).contains(OTHER + " owns apps");
    JsonNode listed = shell.run("registry", "apps", "--json").json();
    assertThat(listed.path("kms_app_id").asInt()).isOne();
    ArrayNode apps = listed.withArray("/apps");
    assertThat(apps.remove(2).path("status").asString()).isEqualTo("REVOKED");
    assertThat(apps.get(3).withArrayProperty("versions").remove(0).path("status").asString())
        .isEqualTo("REVOKED");
    listed.withObject("/apps/0").put("dapp_contract", Wallet.NOBODY.address());
    assertThat(apps).hasToString(export.get("apps").toString());
  }

  @Test
  void continuesAfterAnInterruptionAtEveryStepAndSendsNothingTwice() {
    long before = transactions();
    JsonNode dry = importing("--dry-run", "--json").json();
    int steps = dry.path("plan").size();
    assertThat(dry.path("matches").asBoolean()).isFalse();
    AtomicInteger estimates = new AtomicInteger();
    provider.changeEach(
        (call, answer) ->
            call.path("method").asString().equals("eth_estimateGas")
                    && estimates.incrementAndGet() > 1
                ? ScriptedProvider.error(-32000, "insufficient funds", "")
                : answer);

    for (int step = 1; step < steps; step++) {
      assertThat(importing().err()).contains("again to continue");
      estimates.set(0);
    }
    importing().ok();

    assertThat(importing("--json").json().path("matches").asBoolean()).isTrue();
    assertThat(transactions()).isEqualTo(before + steps);
  }

  @Test
  void transactionOfAnEarlierRunThatIsMinedAfterThePlanShiftsNoId(@TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("apps.json"), export.toString());
    String registry = SettingsFile.read(settings).get("NOVA_APP_REGISTRY_ADDRESS");
    String data = OwnerCalls.registerApp(DevChain.OWNER, Wallet.NOBODY, "shop");
    shell.prompting(
        () ->
            chain.call(
                "eth_sendTransactionSync", Map.of("from", OWNER, "to", registry, "data", data)),
        "yes");

    assertThat(shell.run("registry", "import", file).err())
        .contains("another transaction of this account");
    importing().ok();
  }

  @Test
  void failsIfTheResultDiffersFromTheFile() {
    String written = Hex.encode("shop".getBytes(StandardCharsets.UTF_8));
    String shown = Hex.encode("shoe".getBytes(StandardCharsets.UTF_8));
    provider.changeEach(
        (call, answer) ->
            answer.path("result").asString("").contains(written)
                ? answer.put("result", answer.path("result").asString("").replace(written, shown))
                : answer);

    assertThat(importing().err()).contains("differs from the file after the import", "'shoe'");
  }

  @Test
  void refusesARegistryWithAnotherAppOwnerOrVersionUnderAnId() {
    change("enroll", "billing", "--new-app").ok();
    ObjectNode app = export.withObject("/apps/1");

    assertRefused("has app 2 ('billing'");
    app.put("name", "billing").put("owner", OTHER);
    assertRefused("the file has app 2 ('billing', of " + OTHER);
    app.put("owner", OWNER).withObject("/versions/0").put("name", "billing");
    assertRefused("of app 2 with the measurement");
    app.putArray("versions");
    assertRefused("no such version");
    export.withArray("/apps").remove(1);
    assertRefused("no such app");
  }

  @Test
  void neverUndoesALaterRevocation() {
    importing().ok();
    change("revoke", "--app=2").ok();

    assertRefused("app 2 as REVOKED");
  }

  @Test
  void kmsChangesItsIdOnlyWithConsentAndNoAppTakesItsPlace() {
    export.withObject("/apps/0").put("name", "a stranger");
    assertRefused("does not say which app was the KMS");
    export.put("kms_app_id", 2);
    assertRefused("must be the file's kms_app_id", "--kms-app=1");
    assertRefused("get the master secret", "--kms-app=2");
    export.withArray("/apps").remove(0);
    assertRefused("Accept that with --kms-app 2");

    importing("--kms-app=2").ok();

    assertThat(shell.run("registry", "apps").out())
        .containsSubsequence("1 ACTIVE, 'nova-kms'", "1 ENROLLED", "2 REVOKED", "4 REVOKED, 'caf");
  }

  @Test
  void refusesAnInvalidFieldOfTheLastAppByItsPath() {
    ObjectNode last = export.withObject("/apps/2");

    last.withObject("/versions/0").put("measurement", "0x12");
    assertRefused(".apps[2].versions[0].measurement must be");
    last.put("id", 2).putArray("versions");
    assertRefused(".apps[2].id must not repeat");
    last.remove("status");
    assertRefused(".apps[2].status must be one of");
    last.put("name", "x".repeat(2_049));
    assertRefused("at most 2048 bytes");
    last.put("owner", OTHER.replace("5aae", "5Aae"));
    assertRefused("checksum");
    last.put("id", 10_001);
    assertRefused("from 1 to 10000");
    export.removeAll();
    assertRefused("registry apps --json");
  }

  private void assertRefused(String message, String... options) {
    long before = transactions();
    Result result = importing(options);
    assertThat(result.err()).contains(message, "Nothing was sent");
    assertThat(result.status()).isEqualTo(2);
    assertThat(transactions()).isEqualTo(before);
  }

  private Result importing(String... options) {
    shell.piping(export.toString());
    return change(Stream.concat(Stream.of("import", "-"), Stream.of(options)).toArray());
  }

  private ArrayNode app(int id, String name, String status, String owner) {
    return export
        .withArrayProperty("apps")
        .addObject()
        .put("id", id)
        .put("name", name)
        .put("status", status)
        .put("owner", owner)
        .put("dapp_contract", Wallet.NOBODY.address())
        .putArray("versions");
  }

  private static void version(ArrayNode versions, int id, String status) {
    versions
        .addObject()
        .put("id", id)
        .put("name", "v" + id)
        .put("status", status)
        .put("measurement", "0x" + ("a" + id).repeat(32))
        .putArray("instances");
  }
}
