package io.novakms.secret;

import io.novakms.model.Wallet;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerSet;
import io.novakms.peer.UrlPolicy;
import io.novakms.registry.ChainSnapshot;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import java.time.Duration;

/** The members that the chain shows to one of them, by default the first. */
final class ListedPeers {
  private ListedPeers() {}

  static PeerSet of(ChainSnapshot snapshot) {
    return of(Members.wallet(1), snapshot);
  }

  static PeerSet of(Wallet self, ChainSnapshot snapshot) {
    ManualTime time = new ManualTime();
    UrlPolicy any = new UrlPolicy(true, true);
    return new PeerCache(() -> self, Members.KMS, any, time, time, Duration.ofMinutes(1))
        .refresh(snapshot);
  }
}
