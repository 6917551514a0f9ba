package io.novakms.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.GrantFile;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.grant.Grant;
import io.novakms.journal.StoredFiles;
import io.novakms.secret.TestSecrets;
import io.novakms.store.Change;
import io.novakms.store.KeyRecordName;
import io.novakms.testing.FrozenCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Opens the grants and revocations of release 3.0.0. No node takes part, because it would refuse
 * each of these grants after a year.
 */
class ReleasedGrantsTest {
  private static final FrozenCluster FROZEN = new FrozenCluster("3.0.0");
  private static final MasterSecret SECRET = FROZEN.secret(1);

  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "valid, false",
    "before-rotation, false",
    "of-an-instance, false",
    "revoked, true",
    "revoked-with-all, true"
  })
  void tokenHasTheTermsOfItsFileAndEndsOnlyByALaterRevocation(String name, boolean isRevoked)
      throws IOException {
    GrantFile file = GrantFile.read(FROZEN.unpack("grants/" + name + ".json", directory));

    Grant grant =
        new GrantTokens(CryptoProviders.available())
            .open(TestSecrets.verified(SECRET), file.token());

    assertThat(grant.toJson().without(Grant.AFTER).properties())
        .allSatisfy(
            term ->
                assertThat(term.getValue()).hasToString(file.json().get(term.getKey()).toString()));
    assertThat(AppLocks.decode(locks(backup())).revocations().mark(grant.name()) > grant.after())
        .isEqualTo(isRevoked);
  }

  @Test
  void journalHasTheLocksAndRevocationsOfTheBackupInTheFormOfToday() throws IOException {
    Path data = FROZEN.unpack("a/data", directory);
    byte[] stored = locks(StoredFiles.ofJournal(data, FROZEN.wallet("a"), SECRET));

    AppLocks locks = AppLocks.decode(stored);

    assertThat(locks.all()).hasSize(2);
    assertThat(locks.revocations().byName()).containsOnlyKeys(Revocations.ALL, "report");
    assertThat(locks.encode()).isEqualTo(stored).isEqualTo(locks(backup()));
  }

  private static List<Change> backup() throws IOException {
    return StoredFiles.ofBackup(FROZEN.bytes("generation-1/values.backup"), SECRET);
  }

  private static byte[] locks(List<Change> changes) {
    return StoredFiles.keyRecords(changes, SECRET).entrySet().stream()
        .filter(record -> record.getKey().kind().equals(KeyRecordName.LOCKS_KIND))
        .findAny()
        .orElseThrow()
        .getValue();
  }
}
