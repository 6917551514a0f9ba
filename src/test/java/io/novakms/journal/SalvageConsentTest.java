package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.DiskFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which journals need an operator's consent, and which are never salvaged. */
class SalvageConsentTest extends ThreeValues {
  /** Release 1.10.0 salvaged the values "a" and "c" into this journal by itself. */
  private static final Path SALVAGED = Path.of("src/test/resources/released/journal-salvaged");

  @ParameterizedTest
  @ValueSource(ints = {1, 9})
  void journalThatAnEarlierReleaseSalvagedIsReadOnlyWithConsent(int wallet) throws IOException {
    useSalvagedJournal();
    start(Fixtures.wallet(wallet));
    assertWithheld();

    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).isEqualTo(Map.of("a", "1", "c", "3"));
    assertThat(found.afterDamage().get(Fixtures.WALLET).isSalvage()).isTrue();
    assertThat(disk.files()).noneMatch(name -> name.startsWith("former-"));
  }

  @Test
  void salvagedJournalIsWithheldBeforeAnEarlierOneIsRead() throws IOException {
    SimulatedDisk earlier = new SimulatedDisk();
    JournaledNode former = JournaledNode.started(earlier, Fixtures.wallet(9), 0);
    former.open();
    former.putDurably("earlier", "1");
    former.close();
    useSalvagedJournal();
    disk.addFilesOf(earlier, "journal-");

    start();

    assertWithheld();
  }

  @Test
  void salvagedJournalOfAWalletThatIsStillRegisteredCanBeDiscarded() throws IOException {
    useSalvagedJournal();
    start(Fixtures.wallet(9));
    node.members.add(Fixtures.WALLET);
    assertWithheld();

    openWith(DamageRemedy.DISCARD);

    assertThat(node.values()).isEmpty();
  }

  @Test
  void consentToASalvageDoesNotSurviveARestartInItsDebt() {
    restartWithDamage(DamageRemedy.SALVAGE);

    assertWithheld();
  }

  @Test
  void journalThatReplacedADiscardedOneNeedsNoConsent() {
    restartWithDamage(DamageRemedy.DISCARD);

    node.open();

    assertThat(found.afterDamage().get(Fixtures.WALLET).isSalvage()).isFalse();
  }

  @Test
  void supersededJournalWithDamageIsIgnoredAndLaterSetAside() {
    List<String> superseded = supersede();

    start(Fixtures.wallet(9));
    node.open();

    assertThat(node.values()).containsOnlyKeys("later", "last");
    assertThat(found.afterDamage()).isEmpty();
    node.pass(2 * InheritedJournals.GONE);
    assertThat(disk.files()).doesNotContainAnyElementsOf(superseded);
    assertThat(disk.files()).anyMatch(name -> name.endsWith("-" + superseded.get(0)));
  }

  @Test
  void supersededJournalIsNotSalvagedWithALaterOne() {
    List<String> superseded = supersede();
    for (String name : disk.segments()) {
      if (!superseded.contains(name)) {
        Forgery.framesOver(300, disk.content(name)).forEach(at -> disk.flip(name, at + 100));
      }
    }
    start(Fixtures.wallet(9));

    openWith(DamageRemedy.SALVAGE);

    assertThat(node.values()).containsOnlyKeys("last");
  }

  @Test
  void journalOfTheDirectorysLastUserIsNotSuperseded() {
    supersede();
    start(Fixtures.wallet(9));

    node.journal.wasLastUsedBy(Fixtures.WALLET);

    assertWithheld();
  }

  /** Damages the journal, lets a new wallet skip it as a member's, and returns its files. */
  private List<String> supersede() {
    node.close();
    damageLongValue();
    List<String> damaged = disk.segments();
    start(Fixtures.wallet(9));
    node.members.add(Fixtures.WALLET);
    node.open();
    node.incarnations.complete(node.incarnations.incarnation());
    node.putDurably("later", "x".repeat(300));
    node.putDurably("last", "1");
    node.close();
    return damaged;
  }

  private void restartWithDamage(DamageRemedy remedy) {
    node.close();
    damageLongValue();
    start();
    openWith(remedy);
    node.close();
    start();
  }

  private void useSalvagedJournal() throws IOException {
    disk = new SimulatedDisk();
    try (Stream<Path> files = Files.list(SALVAGED)) {
      for (Path stored : files.toList()) {
        byte[] bytes = Files.readAllBytes(stored);
        try (DiskFile file = disk.create(stored.getFileName().toString(), bytes.length)) {
          file.write(0, bytes, 0, bytes.length);
        }
      }
    }
    // The next start must be later than the one that wrote these files.
    start();
  }
}
