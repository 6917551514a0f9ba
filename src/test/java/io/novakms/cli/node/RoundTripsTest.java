package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.Output;
import io.novakms.testing.Members;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

class RoundTripsTest {
  private final RoundTrips times = new RoundTrips(List.of(member(0), member(1), member(2)));

  @Test
  void timesAreShownByDirectionAndUnreportedOnesAreUnknown() {
    reportOf(0).put(address(1), 81).put(address(2), 0);
    reportOf(1).put(address(0), 83).put(address(2), "soon");

    assertThat(times.rows())
        .containsExactly(
            List.of("FROM", "TO 1", "TO 2", "TO 3"),
            List.of("1 https://node-0", "-", "81", "<1"),
            List.of("2 https://node-1", "83", "-", "?"),
            List.of("3 https://node-2", "?", "?", "-"));
    assertThat(times.json().findValuesAsString("ms")).containsExactly("81", "0", "83");
  }

  private ObjectNode reportOf(int index) {
    return times.members().get(index).status().withObject("/cluster/round_trip_ms");
  }

  private static String address(int index) {
    return Members.wallet(index + 1).address();
  }

  private static MemberReport member(int index) {
    ObjectNode status = Output.object();
    status.putObject("node").put("tee_wallet", address(index));
    return new MemberReport(Members.wallet(index + 1), "https://node-" + index, status, "");
  }
}
