package io.novakms.sync.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.FileDisk;
import io.novakms.disk.TestFiles;
import io.novakms.journal.JournalPosition;
import io.novakms.testing.FrozenCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Reads the file {@code positions} of earlier releases. */
class ReleasedPositionsTest {
  static List<FrozenCluster> withPositions() {
    return FrozenCluster.since("1.5.0");
  }

  @ParameterizedTest
  @MethodSource("withPositions")
  void nodeObjectsToAnOldCopyOfTheOtherMember(FrozenCluster frozen, @TempDir Path directory)
      throws IOException {
    FileDisk data = new FileDisk(frozen.unpack("a/data/positions", directory).getParent());
    MemberPositions positions = new MemberPositions(null, TestFiles.of(Optional.of(data)));
    Optional<JournalPosition> old = Optional.of(new JournalPosition(1, 0, 1, 0));
    ProcessStatement copy =
        new ProcessStatement("0".repeat(32), false, old, old, false, 0, false, 0);

    positions.load();
    positions.useSecret(frozen.secret(0).hash());

    MemberPositions.Heard heard =
        positions.objectionTo(frozen.wallet("b"), copy).orElseThrow().earlier();
    assertThat(frozen.text("a/data/positions"))
        .startsWith(
            "1 " + frozen.wallet("b") + " " + heard.process() + " " + heard.position() + "\n");
  }
}
