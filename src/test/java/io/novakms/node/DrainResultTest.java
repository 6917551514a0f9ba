package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Wallet;
import io.novakms.node.DrainResult.Delivered;
import io.novakms.testing.Members;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What an operator reads of a drain. */
class DrainResultTest {
  private static final Wallet ONE = Members.wallet(1);
  private static final Wallet OTHER = Members.wallet(2);

  @Test
  void drainThatLostNothingSaysSo() {
    DrainResult result = result(true, 0, new Delivered(7, null), new Delivered(0, null));

    assertThat(result.complete()).isTrue();
    assertThat(result)
        .hasToString(
            "all 2 other nodes have everything: "
                + (ONE + " took 7 records; ")
                + (OTHER + " took 0 records"));
  }

  @Test
  void drainThatMayLoseSomethingNamesWhoLacksWhat() {
    DrainResult result =
        result(false, 3, new Delivered(7, null), new Delivered(1, "lacks up to 3 records"));

    assertThat(result.complete()).isFalse();
    assertThat(result.lacking()).containsExactly(Map.entry(OTHER, "lacks up to 3 records"));
    assertThat(result)
        .hasToString(
            "some requests of apps have not ended; 1 of 2 other nodes are not known to have"
                + " everything; 3 records are held by too few, and may be lost: "
                + (ONE + " took 7 records; ")
                + (OTHER + " took 1 records, and lacks up to 3 records"));
  }

  @Test
  void soleNodeHasNobodyToTellOf() {
    assertThat(new DrainResult(true, 0, new TreeMap<>()))
        .hasToString("there is no other node, so this one has the only copy of its data");
  }

  private static DrainResult result(boolean ended, long few, Delivered one, Delivered other) {
    return new DrainResult(ended, few, new TreeMap<>(Map.of(ONE, one, OTHER, other)));
  }
}
