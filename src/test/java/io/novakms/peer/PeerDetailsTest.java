package io.novakms.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.Members;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerDetailsTest {
  @Test
  void imageIsTakenWhereItIsOne() {
    String image = String.join(":", "0a".repeat(48), "0b".repeat(48), "0c".repeat(48));

    assertThat(read("{'node': {'attestation': {'measurement': '" + image + "'}}}").image())
        .hasToString("Optional[" + image + "]");
    assertThat(read("{'node': {'attestation': {'measurement': 'none'}}}").image()).isEmpty();
    assertThat(read("{'node': {'attestation': {'measurement': null}}}").image()).isEmpty();
    assertThat(read("{'node': {'attestation': []}}").image()).isEmpty();
  }

  @Test
  void fieldsAreRead() {
    PeerDetails details =
        read(
            "{'node':{'reason':'awaiting_chain','version':'1.0.0'},'chain':{'block':42},"
                + "'cluster':{'peers_seen':['"
                + Members.wallet(2)
                + "']}}");

    assertThat(details.reason()).contains("awaiting_chain");
    assertThat(details.version()).contains("1.0.0");
    assertThat(details.block()).hasValue(42);
    assertThat(details.seen().orElseThrow()).containsExactly(Members.wallet(2));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'node':{}}",
        "{'node':{'reason':null,'version':null},'chain':{'block':null},"
            + "'cluster':{'peers_seen':null}}",
        "{'node':{'reason':'<b>no</b>','version':{}},'chain':{'block':-1},"
            + "'cluster':{'peers_seen':'all'}}",
        "{'node':{'reason':[],'version':'a b'},'chain':{'block':1e30},'cluster':[]}",
      })
  void whatIsMissingOrOfAnotherFormIsNothing(String status) {
    assertThat(read(status)).isEqualTo(PeerDetails.NONE);
  }

  @Test
  void nodeThatSeesNoPeerSaysSo() {
    assertThat(read("{'node':{},'cluster':{'peers_seen':[]}}").seen().orElseThrow()).isEmpty();
  }

  @Test
  void listIsBoundedAndOfWalletsOnly() {
    String wallets =
        IntStream.range(0, 10_000)
            .mapToObj(i -> "'" + Members.wallet(i) + "'")
            .collect(Collectors.joining(","));

    assertThat(read("{'node':{},'cluster':{'peers_seen':['x',7,null," + wallets + "]}}").seen())
        .hasValueSatisfying(seen -> assertThat(seen).hasSize(PeerDetails.MAX_SEEN - 3));
  }

  private static PeerDetails read(String json) {
    return PeerStatusTest.read(json).details();
  }
}
