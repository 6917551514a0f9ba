package io.novakms.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.StoredFiles;
import io.novakms.store.Change;
import io.novakms.store.KeyRecordName;
import io.novakms.testing.FrozenCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the history in the locks of release 2.0.0, which no response shows. */
class ReleasedLocksTest {
  private static final FrozenCluster FROZEN = new FrozenCluster("2.0.0");
  private static final MasterSecret SECRET = FROZEN.secret(1);

  @Test
  void recordRecoversLostLocksOnlyOnce(@TempDir Path directory) throws IOException {
    Path data = FROZEN.unpack("c-recovered/data", directory);
    List<Change> journal = StoredFiles.ofJournal(data, FROZEN.wallet("c-displaced"), SECRET);
    AppLocks present = locks(journal, KeyRecordName.LOCKS_KIND);
    AppLocks displaced = locks(journal, KeyRecordName.DISPLACED_KIND);
    AppLocks restored =
        locks(
            StoredFiles.ofBackup(FROZEN.bytes("generation-1/values.backup"), SECRET),
            KeyRecordName.LOCKS_KIND);

    assertThat(restored.disabling("agent-7")).hasSize(1);
    assertThat(present.disabling("agent-7")).isEmpty();
    assertThat(present.disabling("agent-8")).hasSize(1);
    assertThat(present.recovering(restored)).isEmpty();
    assertThat(present.recovering(displaced)).isEmpty();
    assertThat(restored.recovering(present)).isPresent();
  }

  private static AppLocks locks(List<Change> changes, String kind) {
    return StoredFiles.keyRecords(changes, SECRET).entrySet().stream()
        .filter(record -> record.getKey().kind().equals(kind))
        .map(record -> AppLocks.decode(record.getValue()))
        .findAny()
        .orElseThrow();
  }
}
