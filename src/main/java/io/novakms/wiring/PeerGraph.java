package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.SecretSealing;
import io.novakms.handover.Handovers;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerClient;
import io.novakms.peer.PeerClocks;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.PeerProof;
import io.novakms.peer.PeerTransport;
import io.novakms.secret.HolderChallenge;
import io.novakms.secret.MasterSecretHolder;
import io.novakms.sync.HolderProofs;
import io.novakms.sync.ProvenTransport;
import io.novakms.tee.Envelopes;
import io.novakms.tee.Tee;
import java.time.Duration;

/** The parts of a {@link NodeGraph} that send requests to members and check their responses. */
final class PeerGraph {
  /** What requests to members need of this node. */
  record Local(
      Tee tee,
      CryptoProviders crypto,
      Envelopes envelopes,
      MasterSecretHolder secret,
      Handovers handovers) {}

  final HolderProofs proofs;
  final PeerTransport transport;

  PeerGraph(
      KmsConfig config,
      World world,
      Local node,
      PeerHttp http,
      PeerCache peers,
      PeerClocks clocks) {
    Duration requestTime = config.peers().requestTimeout();
    PeerClient client =
        new PeerClient(
            http,
            new PeerProof(node.tee(), node.crypto(), world.clock()),
            node.envelopes(),
            PeerClient.Limits.of(config.peers(), config.sync(), config.auth()),
            world.scheduler(),
            world.ticker(),
            clocks);
    HolderChallenge challenge =
        new HolderChallenge(
            client,
            node.secret(),
            new SecretSealing(node.crypto()),
            node.handovers(),
            new Eip191(node.crypto()),
            world.scheduler(),
            requestTime);
    this.proofs = new HolderProofs(challenge, node.tee()::wallet, peers::current, world.ticker());
    this.transport =
        world
            .substitutes()
            .peers(
                new ProvenTransport(
                    client, proofs, node.tee()::wallet, world.scheduler(), requestTime));
  }
}
