package io.novakms.journal;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.testing.LogLines;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;

/** A running node whose journal has three values, and the faults that tests inflict on it. */
abstract class ThreeValues {
  static final Map<String, String> VALUES = Map.of("a", "1", "b", "2".repeat(300), "c", "3");

  SimulatedDisk disk;
  JournaledNode node;
  FoundJournals found;
  private int starts;
  int endedIncarnations;
  boolean lacksData;
  long debtBytes;
  @AutoClose final LogLines log = new LogLines("io.novakms.journal");

  @BeforeEach
  void fill() {
    disk = new SimulatedDisk();
    start();
    node.open();
    List.of("a", "b", "c").forEach(key -> node.putDurably(key, VALUES.get(key)));
  }

  void start() {
    start(Fixtures.WALLET);
  }

  void start(Wallet wallet) {
    node = JournaledNode.started(disk, wallet, ++starts);
    node.journal.reportTo(
        new JournalListener() {
          @Override
          public void found(SecretHash origin, FoundJournals journals) {
            found = journals;
          }

          @Override
          public void vanished() {
            endedIncarnations++;
          }

          @Override
          public boolean lacksData() {
            return lacksData;
          }

          @Override
          public boolean holdsSalvage() {
            return found.afterDamage().values().stream().anyMatch(IncarnationMark::isSalvage);
          }

          @Override
          public long lostBytes() {
            return debtBytes
                + found.afterDamage().values().stream().mapToLong(IncarnationMark::lostBytes).sum();
          }
        });
  }

  void openWith(DamageRemedy remedy) {
    node.missing();
    node.journal.apply(remedy);
    node.open();
    node.flush();
  }

  /** Asserts that the node has read no record, has changed no file, and waits for consent. */
  void assertWithheld() {
    List<String> files = disk.files();
    assertThat(node.missing()).isPresent();
    assertThat(node.journal.canBeSalvaged()).isTrue();
    assertThat(node.values()).isEmpty();
    assertThat(disk.files()).isEqualTo(files);
  }

  void failOnce() {
    node.flush();
    disk.failNext("sync journal-.*segment");
    node.put("unacknowledged", "0");
    assertRefusedAs(Kind.UNAVAILABLE, node.log::awaitDurable);
  }

  int damageLongValue() {
    String name = disk.segments().get(0);
    int offset = Forgery.framesOver(300, disk.content(name)).get(0);
    disk.flip(name, offset + 100);
    return offset;
  }

  static boolean isInUse(String name) {
    return name.startsWith("journal-");
  }

  static boolean survives(Runnable work) {
    try {
      work.run();
      return true;
    } catch (SimulatedDisk.PowerFailure e) {
      return false;
    }
  }

  /** Puts as many journals aside as a directory may hold. */
  void fillWithFormerJournals() throws IOException {
    for (int i = 0; i < FormerFiles.MAX_JOURNALS; i++) {
      String name = disk.segments().stream().filter(ThreeValues::isInUse).findFirst().orElseThrow();
      disk.create("former-" + (Fixtures.NOW_MS - 1 - i) + "-" + name, 0).close();
    }
  }
}
