package io.novakms.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DataKey;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.StoredValues;
import io.novakms.disk.FileDisk;
import io.novakms.model.AppId;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.Forgotten;
import io.novakms.tee.SealedSecretFile;
import io.novakms.testing.FrozenCluster;
import io.novakms.tool.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Opens each release's journal and backups by themselves, where no other member can help. */
class ReleasedRecordsTest {
  private static final AppId APP = AppId.of(2);

  @ParameterizedTest
  @MethodSource("io.novakms.testing.FrozenCluster#all")
  void journalOpensWithTheSecretBesideTheKeystore(FrozenCluster frozen, @TempDir Path directory)
      throws IOException {
    Path node = frozen.unpack("a", directory);
    String password = SettingsFile.read(node.resolve("node.env")).get("KMS_KEYSTORE_PASSWORD");

    MasterSecret secret =
        new SealedSecretFile(node.resolve("keys.p12"), password).latest().orElseThrow();

    assertThat(secret).isEqualTo(frozen.secret(1));
    assertValues(
        StoredFiles.ofJournal(node.resolve("data"), frozen.wallet("a"), secret), frozen, 1);
  }

  @ParameterizedTest
  @MethodSource("io.novakms.testing.FrozenCluster#all")
  void backupHasAllValues(FrozenCluster frozen) throws IOException {
    assertValues(backup(frozen, 1), frozen, 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.1.0", "1.11.0"})
  void backupFromBeforeTheRotationHasAllValues(FrozenCluster frozen) throws IOException {
    assertValues(backup(frozen, 0), frozen, 0);
  }

  @ParameterizedTest
  @ValueSource(strings = "2.0.0")
  void journalAfterALongDowntimeIsWhole(FrozenCluster frozen, @TempDir Path directory)
      throws IOException {
    Path data = frozen.unpack("b-whole/data", directory);

    IncarnationMark mark = read(frozen, data, "b", change -> {}).formerIncarnation().orElseThrow();

    assertThat(mark.isComplete()).isFalse();
    assertThat(mark.basis()).isEqualTo(IncarnationMark.Basis.WHOLE_JOURNAL);
    assertThat(mark.known()).containsOnlyKeys(frozen.wallet("a"));
  }

  @ParameterizedTest
  @ValueSource(strings = "2.0.0")
  void journalNamesAForgottenKeyRecord(FrozenCluster frozen, @TempDir Path directory)
      throws IOException {
    List<String> forgotten = new ArrayList<>();
    JournalReader reader =
        new JournalReader() {
          @Override
          public void stored(Change change) {}

          @Override
          public void forgot(Forgotten record) {
            forgotten.add(record.app() + " " + record.key());
          }
        };

    read(frozen, frozen.unpack("c-forgetting/data", directory), "c-displaced", reader);

    assertThat(forgotten)
        .containsExactly("0 run/0/" + frozen.wallet("c-displaced") + "-0", "2 deleted");
  }

  @ParameterizedTest
  @ValueSource(strings = "3.0.0")
  void journalKeepsItsClaimsAcrossARotation(FrozenCluster frozen, @TempDir Path directory)
      throws IOException {
    Path data = frozen.unpack("a/data", directory);

    LoadedClaims claims = read(frozen, data, "a", change -> {}).claims().loaded();

    assertThat(claims.standing()).isPresent();
    assertThat(claims.entries()).map(ClaimEntry::key).contains("second");
  }

  /** The mark is an empty file, so its name is its whole format. */
  @Test
  void markOfAReplacedJournalIsFound(@TempDir Path directory) throws IOException {
    String journal = "journal-e4d87822f4720eb3-0e81406e06a29a14-";
    Files.createFile(directory.resolve(journal + "replaced.segment.new"));

    assertThat(new ReplacedMark(new FileDisk(directory), journal + "000000000001.segment").exists())
        .isTrue();
  }

  private static Journal read(FrozenCluster frozen, Path data, String node, JournalReader reader)
      throws IOException {
    JournalSetup setup = Fixtures.setup(new FileDisk(data), Runnable::run, 1);
    Journal journal = Journal.open(setup, frozen.wallet(node), frozen.secret(1), reader);
    journal.close().join();
    return journal;
  }

  private static List<Change> backup(FrozenCluster frozen, int generation) throws IOException {
    byte[] file = frozen.bytes("generation-" + generation + "/values.backup");
    return StoredFiles.ofBackup(file, frozen.secret(generation));
  }

  private static void assertValues(List<Change> changes, FrozenCluster frozen, int generation) {
    Map<String, DataRecord> latest = new HashMap<>();
    changes.stream()
        .filter(change -> change.app().equals(APP))
        .forEach(change -> latest.put(change.record().key(), change.record()));
    assertThat(latest.remove("deleted").isTombstone()).isTrue();

    StoredValues cipher = new StoredValues(CryptoProviders.available());
    DataKey key = frozen.secret(generation).keys().dataKey(APP);
    ObjectNode values = JsonNodeFactory.instance.objectNode();
    latest.forEach(
        (name, record) ->
            values.put(name, new String(cipher.open(key, record.ciphertext()), UTF_8)));
    assertThat(values).isEqualTo(frozen.values(generation));
  }
}
