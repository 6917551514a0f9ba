package io.novakms.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.RegisteredAnew;
import java.math.BigInteger;
import java.util.List;
import org.junit.jupiter.api.Test;

class BindingPeersTest {
  private static final List<String> BINDS = List.of(PeerClient.BOUND_ANSWER);

  private final BindingPeers peers = new BindingPeers();
  private final Peer peer = SamplePeers.peer(1);

  @Test
  void statusIsBelievedUntilThePeerHasGivenABoundAnswer() {
    peers.reported(peer, BINDS);
    assertThat(peers.bind(peer)).isTrue();
    peers.reported(peer, List.of());
    assertThat(peers.bind(peer)).isFalse();

    peers.proved(peer);
    peers.reported(peer, List.of());

    assertThat(peers.bind(peer)).isTrue();
  }

  @Test
  void peerThatTheRegistryHasOnAnotherVersionIsAskedAnew() {
    assertAskedAnew(RegisteredAnew.onVersion(peer, BigInteger.ZERO));
  }

  /** A node outside an enclave goes back with its keys, and nobody may have told versions apart. */
  @Test
  void peerThatWasRegisteredAnewIsAskedAnew() {
    assertAskedAnew(RegisteredAnew.peer(peer));
  }

  private void assertAskedAnew(Peer back) {
    peers.reported(peer, BINDS);
    peers.proved(peer);

    peers.reported(back, List.of());

    assertThat(peers.bind(back)).isFalse();
    assertThat(peers.bind(peer)).isTrue();
  }
}
