package io.novakms.http.api;

import io.novakms.node.NodeSnapshot;
import io.novakms.node.PeerSnapshot;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerKinds;
import io.novakms.peer.Probe;
import io.novakms.peer.ProtocolNumber;
import io.novakms.registry.Instance;
import io.novakms.registry.InstanceStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@code GET /nodes} (protocol, section 6). */
final class NodesResponse {
  private NodesResponse() {}

  static Facts of(NodeSnapshot now) {
    List<Facts> members = new ArrayList<>();
    if (now.members().self().isPresent()) {
      Instance self = now.members().self().get().instance();
      members.add(member(self, Optional.empty(), PeerKind.OURS, ProtocolNumber.CURRENT));
    }
    PeerKinds kinds = now.cluster().kinds();
    for (PeerSnapshot one : now.cluster().peers()) {
      Peer peer = one.peer();
      members.add(
          member(peer.member().instance(), one.probe(), kinds.of(peer), kinds.number(peer)));
    }
    return new Facts().with("operators", members).with("count", members.size());
  }

  private static Facts member(Instance instance, Optional<Probe> probe, PeerKind kind, int number) {
    Integer stated = number == ProtocolNumber.NONE ? null : number;
    Facts connection = connection(instance, probe);
    return new Facts()
        .with("operator", instance.wallet())
        .with("instance", instance(instance))
        .with("connection", connection.with("kind", kind).with("protocol_number", stated));
  }

  private static Facts instance(Instance instance) {
    return new Facts()
        .with("instance_id", instance.id())
        .with("app_id", instance.appId().value())
        .with("version_id", instance.versionId())
        .with("operator", instance.operator())
        .with("instance_url", instance.url())
        .with("tee_wallet", instance.wallet())
        .with("zk_verified", instance.zkVerified())
        .with("instance_status", status(instance.status()))
        .with("registered_at", instance.registeredAt().getEpochSecond());
  }

  private static Facts status(InstanceStatus status) {
    return new Facts().with("value", status.ordinal()).with("name", status.name());
  }

  /** How a member was last reached; this node itself is never probed. */
  private static Facts connection(Instance instance, Optional<Probe> probe) {
    return new Facts()
        .with("in_peer_cache", true)
        .with("cached_status", instance.status() == InstanceStatus.ACTIVE ? "ACTIVE" : "NON_ACTIVE")
        .with("status_endpoint_reachable", probe.map(Probe::reachable))
        .with("status_endpoint_http_code", probe.map(Probe::httpCode))
        .with("status_probe_ms", probe.map(Probe::took))
        .with("status_checked_at_ms", probe.map(Probe::checkedAt).map(Instant::toEpochMilli));
  }
}
