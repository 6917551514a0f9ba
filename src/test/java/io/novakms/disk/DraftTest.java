package io.novakms.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.novakms.journal.SimulatedDisk;
import java.io.IOException;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DraftTest {
  private static final byte[] OLD = {1, 2, 3};
  private static final byte[] NEW = {4, 5};

  private final SimulatedDisk disk = new SimulatedDisk();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writeAfterASyncSurvivesAPowerCutThatFollowsTheCommit(boolean staysOpen) throws IOException {
    Random outcomes = new Random(1);
    for (int cut = 0; cut < 20; cut++) {
      new SmallFile(disk, "note").write(OLD);
      try (Draft draft = Draft.of(disk, "note", 0)) {
        draft.file().sync();
        draft.file().write(0, NEW, 0, NEW.length);
        if (staysOpen) {
          draft.commitOpen();
        } else {
          draft.commit();
        }
      }

      disk.powerFails(outcomes);

      assertThat(disk.content("note")).isEqualTo(NEW);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"write", "sync", "rename"})
  void failureLeavesOnlyTheFormerFile(String operation) throws IOException {
    SmallFile file = new SmallFile(disk, "note");
    file.write(OLD);
    disk.failNext(operation + " note.new");

    assertThatIOException().isThrownBy(() -> file.write(NEW));

    assertThat(disk.files()).containsExactly("note");
    assertThat(disk.content("note")).isEqualTo(OLD);
  }

  @Test
  void draftWhoseSyncHasFailedIsNeverCommitted() throws IOException {
    try (Draft draft = Draft.of(disk, "note", 1)) {
      disk.failNext("sync note.new");
      assertThatIOException().isThrownBy(draft.file()::sync);

      assertThatIOException().isThrownBy(draft::commit);
    }

    assertThat(disk.files()).isEmpty();
  }
}
