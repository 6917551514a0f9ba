package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.journal.Disk;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHttp;
import io.novakms.peer.ProcessProbe;
import io.novakms.peer.UrlPolicy;
import io.novakms.sync.process.MemberPositions;
import io.novakms.sync.process.OwnProcess;
import io.novakms.sync.process.ProcessFence;
import io.novakms.tee.Tee;
import java.util.Optional;

/** The parts of a {@link NodeGraph} that let only one process count for each wallet. */
final class ProcessGraph {
  final OwnProcess own;
  final MemberPositions positions;
  final ProcessFence fence;

  /** How this node reaches the members, and its own URL. */
  record Connections(PeerHttp http, UrlPolicy urls, PeerCache peers, PeerGraph calls) {}

  ProcessGraph(
      KmsConfig config,
      World world,
      Tee tee,
      StorageGraph storage,
      Optional<Disk> disk,
      Connections to) {
    ProcessProbe probe =
        new ProcessProbe(to.http(), world.random(), config.peers().requestTimeout());
    this.own =
        new OwnProcess(
            new OwnProcess.Parts(
                tee::wallet,
                config.inEnclave(),
                probe,
                to.urls(),
                to.calls().proofs::secret,
                storage.journal,
                storage.incarnations,
                world.scheduler(),
                world.ticker()));
    this.positions = new MemberPositions(storage.incarnations, disk);
    this.fence =
        new ProcessFence(
            to.calls().transport,
            own,
            positions,
            new ProcessFence.Parts(to.peers()::current, probe, world.scheduler(), world.ticker()));
  }
}
