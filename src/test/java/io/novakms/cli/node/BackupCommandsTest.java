package io.novakms.cli.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.dev.ClusterOnAnvil.Node;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.testing.TestCustodians;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Nightly backups, drills and the repair of an app's mistake, against real nodes. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class BackupCommandsTest {
  private static final Map<String, String> SEEDED =
      Map.of(
          "MASTER_SECRET_HEX",
          "5a".repeat(32),
          "KMS_EMPTY_START",
          "accept",
          "MAX_APP_STORAGE_BYTES",
          "12000",
          "KMS_APP_STORAGE_EXCEPTIONS",
          "2=20000",
          "MAX_KV_VALUE_SIZE_BYTES",
          "12000");
  private static final String APP = "2";

  @TempDir private Path directory;
  private ClusterOnAnvil cluster;
  private Node node;
  private Path backups;

  @BeforeEach
  void storeAWallet(Anvil anvil) throws IOException {
    cluster = new ClusterOnAnvil(DevChain.deploy(anvil.url()), directory);
    node = cluster.add().start(SEEDED).awaitGate("open");
    node.store("wallet/key", "precious");
    node.store("note", "first");
    backups = Files.createDirectory(directory.resolve("backups"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void onlyACompleteBackupPrunesAndRenewsTheMetric() throws IOException {
    Files.writeString(backups.resolve("notes.txt"), "mine");
    Path first = download("--keep", 2);
    Path second = download("--keep", 2);
    Path third = download("--keep", 2);
    String onDisk = run("backup", "--json").ok().json().path("file").asString();

    assertThat(first).doesNotExist();
    assertThat(backups.toFile().list())
        .containsExactlyInAnyOrder("notes.txt", name(second), name(third));
    assertThat(run("backup", "--keep", 1).ok().out()).containsPattern("deleted +" + onDisk);
    assertThat(run("restore", onDisk, "--dry-run").err()).contains("there is no " + onDisk);
    assertThat(run("backup", "--download", backups + "/typo/").err()).contains("not a directory");
    assertThat(run("backup", "--keep", 0).status()).isEqualTo(2);

    Node absent = cluster.add();
    await()
        .atMost(ClusterOnAnvil.PATIENCE)
        .until(
            () -> node.get("/nodes").toLowerCase(Locale.ROOT).contains(absent.wallet().address()));
    String metric = metric();
    Path old = Files.copy(second, backups.resolve(name(second).replaceFirst("\\d{8}", "20200101")));
    Result alone = run("backup", "--download", backups, "--keep", 1, "--max-age-days", 1, "--json");

    assertThat(alone.status()).isEqualTo(1);
    assertThat(alone.err()).contains("may lack values", absent.wallet().toString());
    assertThat(run("backup", "--keep", 1).status()).isEqualTo(1);
    assertThat(List.of(old, second, third)).allMatch(Files::exists);
    assertThat(metric()).isEqualTo(metric).doesNotContain("NaN");
    String saved = StrictJson.object(alone.out()).path("file").asString();
    Result drill = run("restore", "--upload", saved, "--dry-run");
    assertThat(saved).contains("-incomplete-");
    assertThat(drill.out()).contains("opens completely").containsPattern("\n2 +2 +0 +0\n");
    assertThat(drill.err()).contains("incomplete");
    assertThat(drill.status()).isEqualTo(1);
    assertThat(run("restore", "--upload", backups, "--dry-run").ok().err())
        .contains("Using " + third, name(Path.of(saved)) + ": it is incomplete");
  }

  @Test
  void ageDeletesThisClustersOldBackupsAfterACompleteOneWithRecords() throws IOException {
    Path recent = download();
    String oldName = name(recent).replaceFirst("\\d{8}", "20200101");
    Path old = Files.copy(recent, backups.resolve(oldName));
    Path incomplete =
        Files.copy(recent, backups.resolve(oldName.replaceFirst("-\\w+\\.", "-incomplete$0")));
    Path foreign =
        Files.copy(recent, backups.resolve("backup-20200101-020000-000-cccccccc.backup"));
    Object[] nightly = {"backup", "--download", backups, "--max-age-days", 30};

    assertThat(run("backup", "--max-age-days", 30).err()).contains("needs --download");
    assertThat(run("backup", "--download", backups, "--max-age-days", 0).status()).isEqualTo(2);
    assertThat(run(nightly).ok().err()).contains(name(foreign) + " is too old, but stays");
    assertThat(List.of(old, incomplete)).noneMatch(Files::exists);
    Files.copy(recent, old);
    download("--keep", 9, "--max-age-days", 30);
    assertThat(old).doesNotExist();

    Files.copy(recent, old);
    restart(Map.of("KMS_DATA_DIR", Files.createDirectory(directory.resolve("empty")).toString()));
    assertThat(run(nightly).ok().err()).contains("the new backup is empty");
    assertThat(List.of(old, recent, foreign)).allMatch(Files::exists);
  }

  @Test
  void restoreDoesNotPassOverABackupThatCannotBeExamined() throws IOException {
    download();
    Files.createSymbolicLink(backups.resolve("newest.backup"), Path.of("newest.backup"));

    Result result = run("restore", "--upload", backups, "--dry-run");

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("newest.backup cannot be read");
  }

  @Test
  void emptyBackupsNeitherDeleteNorHideTheOneWithValues() throws IOException {
    assertThat(run("restore", "--upload", backups).err()).contains("no *.backup file");
    Path good = download();
    Path emptied = Files.createDirectory(directory.resolve("emptied"));
    Path onDisk = Files.copy(good, emptied.resolve(name(good)));
    restart(Map.of("KMS_DATA_DIR", emptied.toString()));

    download("--keep", 1);
    Path empty = download("--keep", 1);
    run("backup", "--keep", 1).ok();

    assertThat(backups.toFile().list()).containsExactlyInAnyOrder(name(good), name(empty));
    assertThat(onDisk).exists();
    Path renamed = Files.move(good, backups.resolve("a copy (1).backup"));
    Files.writeString(backups.resolve("z.backup"), "not a backup");
    Result restored = run("restore", "--upload", backups, "--json").ok();
    assertThat(restored.json().path("file").asString()).isEqualTo(renamed.toString());
    assertThat(restored.err()).contains(name(empty) + ": it is empty", "z.backup: it is damaged");
    assertThat(value("wallet/key")).isEqualTo("precious");
  }

  @Test
  void nightlyJobWarnsWithoutCustodiansAndKeepsTheirFileCurrent() throws IOException {
    Path custody = backups.resolve("custody.json");
    Object[] nightly = {"backup", "--download", backups, "--keep", 1};
    Object[] drill = {"restore", "--upload", backups, "--dry-run"};
    assertThat(run(nightly).ok().err()).contains("can't be read once the nodes are lost");
    assertThat(run(drill).ok().err()).contains("can't be read once the nodes are lost");
    assertThat(custody).doesNotExist();

    Map<String, String> custodians = new TestCustodians(3).asSettings();
    restart(custodians);
    assertThat(run(nightly).ok().err() + run(drill).ok().err()).doesNotContain("Warning");
    String first = node.get("/custody/copy");
    restart(custodians);
    run(nightly).ok();
    assertThat(custody).as("the file that the custodians have checked").hasContent(first);

    restart(new TestCustodians(3).asSettings());
    run(nightly).ok();
    assertThat(custody).hasContent(node.get("/custody/copy"));
    assertThat(backups.toFile().listFiles((parent, name) -> name.contains(".former-")))
        .singleElement()
        .satisfies(former -> assertThat(former).hasContent(first));

    Path latest = download();
    Files.writeString(custody, "notes");
    assertThat(run(nightly).status()).isEqualTo(1);
    assertThat(custody).hasContent("notes");
    assertThat(latest).exists();
  }

  @Test
  void everyKindOfDownloadSavesTheCustodyFile() throws IOException {
    restart(new TestCustodians(3).asSettings());
    Path named = directory.resolve("named.json");

    run("backup", "--download", directory.resolve("kms.backup")).ok();
    Result refused = run("backup", "--download", "-");
    run("backup", "--download", "-", "--custody-file", named).ok();

    assertThat(refused.err()).contains("needs --custody-file");
    assertThat(refused.out()).isEmpty();
    assertThat(List.of(named, directory.resolve("kms.backup.custody.json")))
        .allSatisfy(file -> assertThat(file).hasContent(node.get("/custody/copy")));

    Node absent = cluster.add();
    await()
        .atMost(ClusterOnAnvil.PATIENCE)
        .until(
            () -> node.get("/nodes").toLowerCase(Locale.ROOT).contains(absent.wallet().address()));
    assertThat(run("backup", "--download", backups).err()).contains("may lack values");
    assertThat(backups.resolve("custody.json")).hasContent(node.get("/custody/copy"));
  }

  @Test
  void oldBackupIsMergedIntoAHealthyNodeOnlyOnRequest() throws IOException {
    Path file = download();
    String onDisk = run("backup", "--json").ok().json().path("file").asString();
    Instant forgotten = Instant.now().plusSeconds(2);
    restart(Map.of("TOMBSTONE_RETENTION_MS", "2000", "SYNC_INTERVAL_SECONDS", "1"));
    await().atMost(ClusterOnAnvil.PATIENCE).until(() -> Instant.now().isAfter(forgotten));

    assertThat(
            List.of(
                run("restore", "--upload", file),
                run("restore", onDisk),
                run("restore", onDisk, "--older-generation")))
        .allSatisfy(
            refused -> {
              assertThat(refused.err()).contains("nothing was merged", "--as", "--revive-deleted");
              assertThat(refused.status()).isEqualTo(1);
            });
    run("restore", "--upload", file, "--revive-deleted").ok();
    run("restore", onDisk, "--revive-deleted").ok();
    copy(file, "a").ok();
  }

  @Test
  void copiesLeaveOutErasedKeysUnlessTheyAreAskedFor() {
    String keys = "nova-kms/erasable/";
    List.of("1", "17", "live", "deleted").forEach(name -> node.store(keys + name, "\1seed"));
    node.store(keys + "earlier", "\0");
    Path file = download();
    String onDisk = run("backup", "--json").ok().json().path("file").asString();
    List.of(keys + "1", keys + "17", "note").forEach(key -> node.store(key, "\0"));
    node.app().delete(keys + "deleted");

    assertThat(copy(file, "a", "--dry-run").out()).contains("5 of 7", "2 were left out");
    Result undecided = run("restore", onDisk, "--app", APP, "--as", "a", "--json");
    assertThat(undecided.status()).isEqualTo(1);
    assertThat(undecided.err()).contains("Add --include-erased", "--no-include-erased");
    assertThat(undecided.out()).contains("\"copied\":5");
    copy(file, "a", "--no-include-erased").ok();
    assertThat(node.app().get("nova-kms/restored/a/" + keys + "1")).isEmpty();
    assertThat(value("nova-kms/restored/a/" + keys + "deleted")).isEqualTo("\1seed");

    assertThat(copy(file, "b", "--prefix", keys + "1").ok().out()).contains("1 of 2");
    assertThat(value("nova-kms/restored/b/" + keys + "1")).isEqualTo("\1seed");
    assertThat(copy(file, "c", "--include-erased").ok().out()).contains("7 of 7");
    assertThat(run("restore", onDisk, "--app", APP, "--as", "d", "--include-erased").ok().out())
        .contains("7 of 7");
  }

  @Test
  void refusedDryRunDoesNotSayThatItMayHaveChangedSomething() throws IOException {
    Path file = download();
    restart(Map.of("KMS_OPERATORS", "", "KMS_BACKUP_OPERATORS", DevChain.OWNER.address()));

    assertThat(
            List.of(
                run("restore", "--upload", file, "--dry-run"),
                copy(file, "a", "--dry-run"),
                run("restore", name(file), "--app", APP, "--as", "a", "--dry-run")))
        .allSatisfy(
            refused -> {
              assertThat(refused.err()).contains("OPERATORS").doesNotContain("taken effect");
              assertThat(refused.status()).isEqualTo(1);
            });
  }

  @Test
  void downloadRemovesThePartialFilesOfKilledCommandsOnly() throws IOException {
    Path killed = Files.writeString(backups.resolve("nova-kms123.part"), "half");
    Path foreign = Files.writeString(backups.resolve("video.part"), "half");
    Path running = backups.resolve("running.backup");

    NewFile.save(
        running,
        file -> {
          file.write('x');
          return download();
        });

    assertThat(killed).doesNotExist();
    assertThat(foreign).exists();
    assertThat(running).hasContent("x");
  }

  @Test
  void appGetsItsOverwrittenAndDeletedValuesBackAsCopies() {
    Instant before = Instant.now().minusSeconds(1);
    Path file = download();
    String onDisk = run("backup", "--json").ok().json().path("file").asString();
    node.app().delete("wallet/key");
    node.store("note", "second");

    JsonNode drill = run("restore", "--upload", file, "--dry-run", "--json").ok().json();
    assertThat(Instant.parse(drill.path("made_at").asString())).isBetween(before, Instant.now());
    assertThat(run("restore", onDisk, "--dry-run").ok().out()).containsPattern("2 +2 +0 +2");
    assertThat(run("restore", "--upload", file).ok().out())
        .containsPattern("\n2 +2 +0 +2\n")
        .contains(" records, 0 new, 2 lost to newer ones", "--app ID --as NAME");
    assertThat(copy(file, "a", "--dry-run").ok().out()).contains("Would copy 2 of 2");
    assertThat(node.app().keys()).containsExactly("note");

    copy(file, "a", "--prefix", "wallet/").ok();
    assertThat(node.app().keys())
        .containsExactlyInAnyOrder("note", "nova-kms/restored/a/wallet/key");
    assertThat(run("restore", onDisk, "--app", APP, "--as", "a").ok().out())
        .contains("Copied 1 of 2", "1 were there already");
    assertThat(value("nova-kms/restored/a/wallet/key")).isEqualTo("precious");
    assertThat(value("nova-kms/restored/a/note")).isEqualTo("first");
    assertThat(value("note")).isEqualTo("second");
  }

  @Test
  void copiesChangeNoLiveValueAndStayWithinTheQuota() {
    node.store("large", "x".repeat(11_000));
    node.store("k".repeat(2_048), "long");
    Path file = download();
    node.store("nova-kms/restored/a/note", "the app's own");

    Result conflict = copy(file, "a", "--prefix", "note");

    assertThat(conflict.status()).isEqualTo(1);
    assertThat(conflict.out()).contains("Use another --as");
    assertThat(value("nova-kms/restored/a/note")).isEqualTo("the app's own");
    assertThat(copy(file, "b").err()).contains("nothing was copied", "--prefix");
    assertThat(copy(file, "b", "--prefix", "k").out()).contains("would exceed 2,048 bytes");
    assertThat(copy(file, "b", "--prefix", "typo").status()).isEqualTo(1);
    assertThat(copy(file, "../secrets").err()).contains("1 to 64");
    assertThat(run("restore", "--upload", file, "--app", 0, "--as", "b").err()).contains("budgets");
    assertThat(run("restore", "--upload", file, "--app", APP).status()).isEqualTo(2);
    assertThat(node.app().keys()).hasSize(5);
    assertThat(copy(file, "c", "--prefix", "wallet").ok().out())
        .as("a copy that fits the app's own quota, but not the default one")
        .contains("Copied 1 of 1");
  }

  @Test
  void quotaWithoutRoomForAnyCopyAdvisesRaisingIt() {
    node.store("large", "x".repeat(11_000));

    Result refused = copy(download(), "a", "--prefix", "large");

    assertThat(refused.err())
        .contains("nothing was copied", "KMS_APP_STORAGE_EXCEPTIONS")
        .doesNotContain("--prefix");
  }

  private void restart(Map<String, String> changes) throws IOException {
    Map<String, String> settings = new HashMap<>(SEEDED);
    settings.putAll(changes);
    node.stop();
    node.start(settings).awaitGate("open");
  }

  private Path download(Object... options) {
    Object[] words =
        Stream.concat(Stream.of("backup", "--download", backups, "--json"), Stream.of(options))
            .toArray();
    return Path.of(run(words).ok().json().path("file").asString());
  }

  private Result copy(Path file, String name, Object... options) {
    Stream<Object> words = Stream.of("restore", "--upload", file, "--app", APP, "--as", name);
    return run(Stream.concat(words, Stream.of(options)).toArray());
  }

  private String metric() {
    return node.get("/prometheus")
        .lines()
        .filter(line -> line.startsWith("nova_kms_backup_timestamp"))
        .findFirst()
        .orElseThrow();
  }

  private String value(String key) {
    return new String(node.app().get(key).orElseThrow().bytes(), UTF_8);
  }

  private static String name(Path file) {
    return file.getFileName().toString();
  }

  private Result run(Object... words) {
    Stream<Object> command = Stream.concat(Stream.of("node"), Stream.of(words));
    return cluster.shell().run(Stream.concat(command, Stream.of("--node", node.url())).toArray());
  }
}
