package io.novakms.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.JournalIdentity;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeftoverFilesTest {
  private static final Instant NOW = Instant.parse("2026-02-10T00:00:00Z");
  private static final JournalIdentity OWN =
      new JournalIdentity(Wallet.parse("aa".repeat(20)), new SecretHash("bb".repeat(32)));

  private final Inspection found = new Inspection();
  @TempDir private Path data;

  @ParameterizedTest
  @CsvSource({
    "former-1767225600000-journal-aaaaaaaaaaaaaaaa-bbbbbbbbbbbbbbbb-*.segment, 40 days",
    "journal-cccccccccccccccc-bbbbbbbbbbbbbbbb-*.segment, 5 h",
    "journal-aaaaaaaaaaaaaaaa-cccccccccccccccc-*.segment, 5 h",
    "journal-aaaaaaaaaaaaaaaa-bbbbbbbbbbbbbbbb-*.segment.bak, 5 h"
  })
  void unusedJournalIsOneFindingWithItsAge(String pattern, String age) throws IOException {
    create(OWN.filePrefix() + "000000000001.segment", 900);
    create(OWN.filePrefix() + "000000000002.segment.new", 0);
    create(pattern.replace("*", "000000000001"), 5);
    create(pattern.replace("*", "000000000002"), 1);

    LeftoverFiles.check(data, List.of(OWN), NOW, found);

    assertThat(found.findings()).hasSize(1);
    assertThat(found.findings().get(0).summary()).contains(pattern, "(" + age + " old)");
  }

  @Test
  void nodeThatMayNeedAJournalDoesNotAdviseDeletingIt() throws IOException {
    create(OWN.filePrefix() + "000000000001.segment", 5);

    LeftoverFiles.check(data, List.of(), NOW, found);

    assertThat(found.findings()).isEmpty();
    assertThat(found.unchecked()).singleElement().asString().contains(OWN.filePrefix());
  }

  @Test
  void backupsAreListedWithTheAgeOfTheOldest() throws IOException {
    create("backup-20260101-000000-000-bbbbbbbb.backup", 0);
    create("renamed.backup", 5);

    LeftoverFiles.check(data, List.of(OWN), NOW, found);

    assertThat(found.findings()).isEmpty();
    assertThat(found.unchecked()).singleElement().asString().contains("40 days old");
  }

  @Test
  void directoryThatCannotBeListedIsNotChecked() {
    LeftoverFiles.check(data.resolve("missing"), List.of(OWN), NOW, found);

    assertThat(found.unchecked()).singleElement().asString().contains("can't list");
  }

  private void create(String name, int hoursAgo) throws IOException {
    FileTime time = FileTime.from(NOW.minus(Duration.ofHours(hoursAgo)));
    Files.setLastModifiedTime(Files.createFile(data.resolve(name)), time);
  }
}
