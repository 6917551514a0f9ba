package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Wallet;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A mark keeps its lost bytes among the members, where earlier releases ignore them. */
class IncarnationMarkTest {
  private final IncarnationMark plain =
      new IncarnationMark(7, true, Map.of(Fixtures.wallet(2), 5L), Fixtures.NOW_MS);

  @Test
  void lostBytesAreNotReadAsAMember() {
    IncarnationMark marked = plain.withLostBytes(77);

    assertThat(IncarnationMark.decode(marked.encoded())).isEqualTo(marked);
  }

  @Test
  void onlyADebtAddsAnEntry() {
    assertThat(plain.withLostBytes(77).encoded())
        .hasSize(plain.encoded().length + Wallet.BYTES + Long.BYTES);
  }
}
