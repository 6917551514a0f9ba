package io.novakms.quorum;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What the quorum rules are about can't be made of numbers that make no sense. */
class QuorumValuesTest {
  private static final Wallet MEMBER = Wallet.parse("0x" + "02".repeat(20));

  @Test
  void incarnationIsANumberFromOneOn() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Incarnations(Map.of(MEMBER, 0L)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new IncarnationView(MEMBER, -1, Incarnations.NONE));
  }

  @Test
  void memoryWithoutAnIncarnationIsNotCaughtUp() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new MemoryState(IncarnationView.ofLegacyMember(MEMBER), true));
  }

  @Test
  void clusterHasAMemberAndEachOfOneKind() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Majority(0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Members(Set.of(MEMBER), Set.of(MEMBER)));
  }
}
