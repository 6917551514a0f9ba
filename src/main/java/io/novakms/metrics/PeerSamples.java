package io.novakms.metrics;

import io.novakms.model.Wallet;
import io.novakms.node.ClusterSnapshot;
import io.novakms.node.MajoritySnapshot;
import io.novakms.node.NodeSnapshot;
import io.novakms.node.PeerSnapshot.State;
import io.novakms.peer.Peer;
import io.novakms.sync.membership.MembershipStatus;
import io.novakms.sync.push.PeerProgress;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The other nodes. Only a member at the time of the scrape has series of its own: the series of a
 * member that left end with its membership, and no caller can add any.
 */
final class PeerSamples {
  private PeerSamples() {}

  static void add(ClusterSnapshot now, Samples samples) {
    samples
        .each(states(now).entrySet(), state -> Labels.of("state", state.getKey()))
        .gauge(
            "peers",
            "The other members that the registry lists, by how they were last seen",
            Map.Entry::getValue);
    List<PeerProgress> pushes =
        now.peers().stream().flatMap(peer -> now.push(peer.peer().wallet()).stream()).toList();
    addPushes(samples.each(pushes, push -> Labels.of("peer", push.peer().address())));
  }

  static void addRoundTrips(Map<Wallet, Duration> times, Samples samples) {
    samples
        .each(times.keySet(), peer -> Labels.of("peer", peer.address()))
        .gauge(
            "peer_round_trip_seconds",
            "The round-trip time to a peer that answers, without the set-up of a connection",
            peer -> times.get(peer).toNanos() / 1e9);
  }

  private static void addPushes(Samples.Each<PeerProgress> pushes) {
    pushes
        .gauge(
            "peer_push_lag_records",
            "Changes that are due to a peer and that it has not acknowledged, at most",
            PeerProgress::lag)
        .gauge(
            "peer_push_failing",
            "1 if the last push to a peer failed, else 0",
            push -> push.failure().isPresent() ? 1 : 0)
        .gauge(
            "peer_push_success_timestamp_seconds",
            "When a peer last acknowledged a push, in Unix seconds; 0 if it never did",
            push -> push.lastSuccess().map(Meters::seconds).orElse(0.0))
        .counter(
            "peer_records_sent",
            "Records that a peer acknowledged, including repetitions",
            PeerProgress::recordsSent)
        .counter(
            "peer_records_rejected",
            "Records that a peer rejected within a push that it acknowledged",
            PeerProgress::recordsRejected)
        .counter(
            "peer_records_skipped",
            "Records that a peer refused even in a push of their own, including repetitions",
            PeerProgress::recordsSkipped);
  }

  private static Map<String, Long> states(ClusterSnapshot now) {
    return Map.of(
        "serving",
        count(now, State.SERVING),
        // They answer, and do not say that their gate is open.
        "closed",
        count(now, State.CLOSED, State.FAULTY),
        "unreachable",
        count(now, State.UNREACHABLE),
        // Their URL or key in the registry can't be used.
        "unusable",
        count(now, State.UNUSABLE),
        // They were not asked yet, or can't be, since their record is unknown.
        "unknown",
        count(now, State.UNKNOWN) + now.members().unknown().size(),
        // The registry lists them, and does not vouch for them.
        "rejected",
        (long) now.members().rejected().size());
  }

  private static long count(ClusterSnapshot now, State... states) {
    return now.peers().stream().filter(peer -> List.of(states).contains(peer.state())).count();
  }

  /** Adds the samples about majorities and membership changes. */
  static void addMajority(NodeSnapshot now, Samples samples) {
    MajoritySnapshot majority = now.reachedMajority();
    MembershipStatus membership = now.replication().membership();
    samples
        .gauge(
            "majority_available",
            "1 if this node reaches a majority of the members, else 0",
            majority.isAvailable() ? 1 : 0)
        .gauge(
            "membership_settled",
            "0 while a membership change is pending, else 1",
            membership.log().isSettled() ? 1 : 0)
        .gauge(
            "registry_behind",
            "1 if a peer has read a later membership than this node's provider shows, else 0",
            membership.isBehind() ? 1 : 0)
        .each(now.members().peers(), PeerSamples::labelsOfRecord)
        .gauge(
            "peer_unreachable",
            "1 if the member with this registry record does not respond, else 0",
            peer -> majority.unreachable().contains(peer.wallet()) ? 1 : 0);
  }

  private static Labels labelsOfRecord(Peer peer) {
    return Labels.of(
        "peer", peer.wallet().address(), "record", peer.member().instance().id().toString());
  }
}
