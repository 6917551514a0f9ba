package io.novakms.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.testing.Members;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which members count as native while the registry changes. */
class NativeMembersTest {
  private static final Peer PEER = Members.peer(Members.wallet(2), Members.KEY, "https://peer");

  private final NativeMembers natives = new NativeMembers(peer -> PeerKind.NATIVE);

  @Test
  void memberStaysNativeWhileItsRecordCannotBeReadButNotAfterItHasLeft() {
    PeerSet unreadable =
        new PeerSet(
            Map.of(),
            Map.of(PEER.wallet(), "no provider gave it"),
            Set.of(),
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    assertThat(natives.seen(unreadable)).as("never seen").isEmpty();

    natives.seen(Members.peers(PEER));

    assertThat(natives.seen(unreadable)).containsExactly(PEER.wallet());
    assertThat(natives.seen(Members.peers())).isEmpty();
  }

  @Test
  void memberThatAnotherCalledNativeIsUnknownOnceItHasLeftAndReturned() {
    NativeMembers told = new NativeMembers(peer -> PeerKind.UNKNOWN);
    Peer teller = Members.peer(Members.wallet(3), Members.KEY, "https://teller");
    told.told(teller, Set.of(PEER.wallet()));
    assertThat(told.seenOrTold(Members.peers(teller, PEER))).containsExactly(PEER.wallet());

    told.seenOrTold(Members.peers(teller));

    assertThat(told.seenOrTold(Members.peers(teller, PEER))).isEmpty();
  }
}
