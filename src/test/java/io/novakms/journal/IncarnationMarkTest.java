package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.IncarnationMark.Basis;
import io.novakms.model.Wallet;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A mark keeps its lost bytes among the members, where earlier releases ignore them. */
class IncarnationMarkTest {
  private final IncarnationMark plain =
      new IncarnationMark(7, true, Map.of(Fixtures.wallet(2), 5L), Fixtures.NOW_MS);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void damageIsNotReadAsAMember(boolean isSalvage) {
    IncarnationMark marked = plain.afterDamage(77, isSalvage);

    assertThat(IncarnationMark.decode(marked.encoded())).isEqualTo(marked);
  }

  @Test
  void discardThatAnEarlierReleaseRepeatsInALaterIncarnationCountsAsASalvage() {
    Map<Wallet, Long> repeated = Map.of(new Wallet("0x" + "fe".repeat(Wallet.BYTES)), 7L);
    IncarnationMark later =
        new IncarnationMark(8, false, repeated, Fixtures.NOW_MS, 77, true, Basis.NONE);

    assertThat(IncarnationMark.decode(later.encoded()).isSalvage()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"WHOLE_JOURNAL", "ORDERLY_STOP"})
  void markOfAWholeJournalIsNotReadAsAMember(Basis basis) {
    IncarnationMark whole = new IncarnationMark(7, false, plain.known(), 1, 0, false, basis);

    assertThat(IncarnationMark.decode(whole.encoded())).isEqualTo(whole);
  }

  /** Release 2.0.0 skips this entry, and reads a node that has not caught up. */
  @ParameterizedTest
  @CsvSource({"CONSENT, 01", "ACCEPTED_LOSS, 02", "ORDERLY_STOP, 03"})
  void basisKeepsItsStoredForm(Basis basis, String value) {
    IncarnationMark mark = new IncarnationMark(7, false, Map.of(), 9, 0, false, basis);
    byte[] stored =
        HexFormat.of()
            .parseHex(
                "0100" + "%016x%016x".formatted(7, 9) + "fe".repeat(20) + "00".repeat(7) + value);

    assertThat(mark.encoded()).isEqualTo(stored);
    assertThat(IncarnationMark.decode(stored)).isEqualTo(mark);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void debtOfADamagedJournalHidesAConsent(boolean isSalvage) {
    IncarnationMark both = new IncarnationMark(1, false, Map.of(), 1, 77, isSalvage, Basis.CONSENT);

    assertThat(IncarnationMark.decode(both.encoded()))
        .isEqualTo(new IncarnationMark(1, false, Map.of(), 1, 77, isSalvage, Basis.NONE));
  }

  @Test
  void ignoresTheIntactJournalFlagOfAnEarlierIncarnation() {
    Map<Wallet, Long> repeated = Map.of(new Wallet("0x" + "fd".repeat(Wallet.BYTES)), 7L);
    IncarnationMark later = new IncarnationMark(8, false, repeated, Fixtures.NOW_MS);

    assertThat(IncarnationMark.decode(later.encoded()).basis()).isEqualTo(Basis.NONE);
  }

  @Test
  void nodeWithoutMembersWritesNothingThatAnEarlierReleaseWouldTakeForOne() {
    assertThat(new IncarnationMark(7, false, Map.of(), 1, 0, false, Basis.WHOLE_JOURNAL).encoded())
        .isEqualTo(new IncarnationMark(7, false, Map.of(), 1).encoded());
  }

  @Test
  void onlyADebtAddsAnEntry() {
    assertThat(plain.afterDamage(77, true).encoded())
        .hasSize(plain.encoded().length + Wallet.BYTES + Long.BYTES);
  }
}
