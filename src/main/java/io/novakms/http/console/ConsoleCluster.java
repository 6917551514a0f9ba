package io.novakms.http.console;

import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.http.api.Facts;
import io.novakms.http.api.StatusResponse;
import io.novakms.http.message.DisplayText;
import io.novakms.model.Wallet;
import io.novakms.node.NodeSnapshot;
import io.novakms.node.Participation;
import io.novakms.node.PeerSnapshot;
import io.novakms.node.PeerSnapshot.State;
import io.novakms.peer.PeerDetails;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.Probe;
import io.novakms.peer.ServiceVerdict;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.sync.push.PeerProgress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The nodes of the cluster for the console: what this node sees of each, and what each says. */
public final class ConsoleCluster {
  /** How many peers are shown at most; a longer page is of no use to a reader. */
  public static final int MAX_PEERS = 199;

  private static final int MAX_REJECTED = 20;

  private ConsoleCluster() {}

  static Facts of(NodeSnapshot now, ServiceVerdict verdict, KmsConfig config) {
    PeerSet known = now.members();
    return new Facts()
        .with("kms_app_id", config.chain().kmsAppId().value())
        .with("registry_address", config.chain().appRegistry())
        .with("kms_registry_address", config.chain().kmsRegistry())
        .with("push_interval_ms", config.sync().interval())
        .with("total", now.majority().members())
        .with("members", members(now, verdict, config))
        .with("total_rejected", known.rejected().size())
        .with("rejected", firstReasons(known.rejected()))
        .with("total_unusable", known.unusable().size())
        .with("unusable", firstReasons(known.unusable()));
  }

  private static List<Facts> members(NodeSnapshot now, ServiceVerdict verdict, KmsConfig config) {
    List<PeerSnapshot> peers = shown(now.cluster().currentPeers(now.takenAt(), config));
    Map<Wallet, Integer> places = new HashMap<>();
    now.identity().ifPresent(self -> places.put(self.wallet(), 0));
    for (int i = 0; i < peers.size(); i++) {
      places.put(peers.get(i).peer().wallet(), i + 1);
    }
    List<Facts> members = new ArrayList<>();
    members.add(self(now, places(StatusResponse.seen(peers), places)).with("verdict", verdict));
    peers.forEach(peer -> members.add(peer(now, peer, places)));
    return members;
  }

  private static List<Facts> firstReasons(Map<Wallet, String> reasons) {
    return reasons.keySet().stream()
        .sorted()
        .limit(MAX_REJECTED)
        .map(wallet -> reason(wallet, reasons.get(wallet)))
        .toList();
  }

  private static Facts reason(Wallet wallet, String why) {
    return new Facts().with("wallet", wallet).with("why", DisplayText.text(why));
  }

  /** All of them; of too many, those in trouble before the others. */
  private static List<PeerSnapshot> shown(List<PeerSnapshot> peers) {
    if (peers.size() <= MAX_PEERS) {
      return peers;
    }
    return peers.stream()
        .sorted(Comparator.comparing(peer -> peer.state() == State.SERVING))
        .limit(MAX_PEERS)
        .toList();
  }

  private static Facts self(NodeSnapshot now, List<Integer> sees) {
    return new Facts()
        .with("wallet", now.wallet())
        .with("url", now.url().map(DisplayText::text))
        .with("self", true)
        .with("state", now.gate().isOpen() ? "open" : "closed")
        .with("reason", now.gate().closed().map(why -> why.reason().code()))
        .with("secret", now.secret().origin().word())
        .with("version", BuildVersion.VERSION)
        .with("block", now.members().block().map(ChainBlock::number))
        .with("sees", sees)
        .with("vouches", now.replication().catchUp().isCaughtUp())
        .with("attestation", null)
        .with("probe", null)
        .with("push", null);
  }

  /** What a peer reports of itself carries no signature. */
  private static Facts peer(NodeSnapshot now, PeerSnapshot peer, Map<Wallet, Integer> places) {
    Wallet wallet = peer.peer().wallet();
    Optional<PeerStatus> reported = peer.probe().flatMap(Probe::status);
    PeerDetails details = reported.map(PeerStatus::details).orElse(PeerDetails.NONE);
    boolean isGone = peer.isSeen() && now.cluster().participation(peer) == Participation.SILENT;
    return new Facts()
        .with("wallet", wallet)
        .with("url", DisplayText.text(peer.peer().shownUrl()))
        .with("self", false)
        .with(
            "state",
            isGone ? State.UNREACHABLE : peer.state() == State.SERVING ? "open" : peer.state())
        .with("reason", details.reason())
        .with("secret", reported.map(PeerStatus::secret))
        .with("version", details.version())
        .with("block", details.block().isPresent() ? details.block().getAsLong() : null)
        .with("sees", details.seen().map(seen -> places(seen, places)))
        .with("vouches", details.isCaughtUp())
        .with("attestation", now.handover().words(wallet, peer.image()).map(DisplayText::text))
        .with("probe", peer.probe().map(ConsoleCluster::probe))
        .with("push", now.cluster().push(wallet).map(progress -> push(peer, progress)))
        .with("verdict", details.verdict().filter(any -> !isGone));
  }

  private static Facts probe(Probe probe) {
    return new Facts()
        .with("checked_at", probe.checkedAt())
        .with("took_ms", probe.took())
        .with("round_trip_ms", probe.roundTrip())
        .with("http_code", probe.httpCode())
        .with("fault", probe.failure().map(Probe.Failure::fault))
        .with("fault_detail", probe.failure().map(Probe.Failure::why).map(DisplayText::text));
  }

  private static Facts push(PeerSnapshot peer, PeerProgress progress) {
    Optional<String> failure = Participation.currentFailure(peer, Optional.of(progress));
    return new Facts()
        .with("lag", progress.lag())
        .with("overdue", progress.overdue())
        .with("under_way", progress.underWay())
        .with("last_success", progress.lastSuccess())
        .with("failure", failure.map(DisplayText::text))
        .with(
            "failure_detail",
            failure.flatMap(any -> progress.failureDetail()).map(DisplayText::text))
        .with("back_off_until", progress.backOffUntil())
        .with("rejected", progress.recordsRejected());
  }

  private static List<Integer> places(Collection<Wallet> wallets, Map<Wallet, Integer> places) {
    return wallets.stream().map(places::get).filter(Objects::nonNull).sorted().toList();
  }
}
