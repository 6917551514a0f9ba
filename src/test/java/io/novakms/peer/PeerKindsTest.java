package io.novakms.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.Members;
import io.novakms.testing.RegisteredAnew;
import java.math.BigInteger;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** What a node learns about its peers from their sealed responses. */
class PeerKindsTest {
  private static final Peer PEER =
      Members.peer(Members.wallet(2), Members.KEY, "http://node-2:8080");
  private static final PeerSet MEMBERS = Members.peers(PEER);

  private final PeerKinds kinds = new PeerKinds();

  @Test
  void peerThatHasNotRespondedStatesNoNumber() {
    assertThat(kinds.of(PEER)).isEqualTo(PeerKind.UNKNOWN);
    assertThat(kinds.notStating(MEMBERS, 1)).containsExactly(PEER.wallet());
  }

  @Test
  void responseWithoutBoundIsNative() {
    kinds.learn(PEER, StrictJson.object("{}"));

    assertThat(kinds.of(PEER)).isEqualTo(PeerKind.NATIVE);
  }

  @Test
  void boundResponseWithoutANumberIsOutdated() {
    kinds.learn(PEER, StrictJson.object("{\"bound\": {}}"));
    assertThat(kinds.of(PEER)).isEqualTo(PeerKind.OUTDATED);

    kinds.learn(PEER, listing(ProtocolNumber.NAMES));
    assertThat(kinds.of(PEER)).isEqualTo(PeerKind.OUTDATED);
    assertThat(kinds.of(PEER).counts()).as("it counts as down").isFalse();
  }

  @Test
  void newRegistrationIsUnknownAgain() {
    kinds.learn(PEER, listing(ProtocolNumber.NAMES));

    assertThat(kinds.of(RegisteredAnew.peer(PEER))).isEqualTo(PeerKind.UNKNOWN);
    assertThat(kinds.of(RegisteredAnew.onVersion(PEER, BigInteger.TEN)))
        .isEqualTo(PeerKind.UNKNOWN);
  }

  @Test
  void numberFollowsTheLatestStatement() {
    ObjectNode later = listing(List.of());
    later.withObjectProperty("holder").put("protocol_number", 3);
    kinds.learn(PEER, later);
    assertThat(kinds.number(PEER)).isEqualTo(3);
    assertThat(kinds.notStating(MEMBERS, 2)).isEmpty();

    kinds.learn(PEER, listing(ProtocolNumber.NAMES));

    assertThat(kinds.of(PEER)).isEqualTo(PeerKind.OUTDATED);
    assertThat(kinds.notStating(MEMBERS, 2)).containsExactly(PEER.wallet());
  }

  @Test
  void featureStartsOnceAllStateItsNumberAndThenStaysOn() {
    assertThat(kinds.haveAllStated(Members.peers(), 3)).as("alone").isFalse();
    kinds.learn(PEER, stating(2, 0));
    assertThat(kinds.haveAllStated(MEMBERS, 3)).isFalse();
    kinds.learn(PEER, stating(3, 0));
    assertThat(kinds.haveAllStated(MEMBERS, 3)).isTrue();

    kinds.setCurrent(PEER, false);

    assertThat(kinds.haveAllStated(MEMBERS, 3)).isTrue();
  }

  @Test
  void statementOfASilentMemberStartsNoFeature() {
    kinds.learn(PEER, stating(3, 0));
    kinds.setCurrent(PEER, false);
    assertThat(kinds.haveAllStated(MEMBERS, 3)).isFalse();

    kinds.learn(PEER, stating(3, 0));

    assertThat(kinds.haveAllStated(MEMBERS, 3)).isTrue();
  }

  @Test
  void formerNumberOfASilentMemberYieldsToAMemberThatHasHeardAll() {
    Peer silent =
        RegisteredAnew.peer(Members.peer(Members.wallet(3), Members.KEY, "http://node-3:8080"));
    PeerSet both = Members.peers(PEER, silent);
    kinds.learn(silent, stating(2, 0));
    kinds.learn(PEER, stating(2, 3));
    assertThat(kinds.haveAllStated(both, 3)).as("above the teller's own number").isFalse();

    kinds.learn(PEER, stating(3, 3));

    assertThat(kinds.haveAllStated(both, 3)).isTrue();
  }

  private static ObjectNode stating(int number, int agreed) {
    ObjectNode response = listing(List.of());
    response.withObjectProperty("holder").put("protocol_number", number);
    HolderStatement.addAgreedNumber(response, agreed);
    return response;
  }

  @Test
  void requestStatesItsNumberInBound() {
    assertThat(ProtocolNumber.ofRequest(StrictJson.object("{\"bound\":{\"protocol_number\":2}}")))
        .isEqualTo(2);
    assertThat(ProtocolNumber.ofRequest(StrictJson.object("{\"bound\":{}}"))).isZero();
  }

  private static ObjectNode listing(List<String> names) {
    ObjectNode response = StrictJson.object("{\"bound\": {}}");
    names.forEach(response.putObject("holder").putArray("protocol")::add);
    return response;
  }
}
