package io.novakms.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.StoredFiles;
import io.novakms.model.Wallet;
import io.novakms.store.KeyRecordName;
import io.novakms.testing.FrozenCluster;
import io.novakms.usage.UsedName.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads the records in which release 2.0.0 says what its notes of use lack. */
class ReleasedUseTest {
  private static final FrozenCluster FROZEN = new FrozenCluster("2.0.0");

  @Test
  void cutListNamesItsIncompleteKinds() {
    Instant hour = Instant.parse("2027-01-05T20:00:00Z");

    AppUse use = UseCodec.decode(FROZEN.bytes("use-cut.bin"));

    assertThat(use.cutKinds())
        .isEqualTo(Map.of(Kind.SIGNING, hour, Kind.DERIVED, hour, Kind.PUBLIC_KEY, hour));
    assertThat(use.lastUseOfNames().keySet())
        .map(used -> used.kind().word() + " " + used.name())
        .containsExactly(
            "secret LICENCE",
            "public_key payer",
            "derived database",
            "messages nova-kms/encrypt/v2");
  }

  @Test
  void journalHasTheStartAndTheMarkersAndGapOfALoss(@TempDir Path directory) throws IOException {
    Wallet node = FROZEN.wallet("c-displaced");
    Path data = FROZEN.unpack("c-recovered/data", directory);

    Map<KeyRecordName, byte[]> records =
        StoredFiles.keyRecords(
            StoredFiles.ofJournal(data, node, FROZEN.secret(1)), FROZEN.secret(1));

    assertThat(records)
        .containsKeys(
            KeyRecordName.STARTED,
            Run.unnoted(node).marker(),
            new Run(node, "af3e35b9dabdff8b").marker());
    assertThat(Coverage.decode(records.get(KeyRecordName.COVERAGE)))
        .isEqualTo(new Coverage(1_799_180_066_670L, 1_799_180_067_697L));
  }
}
