package io.novakms.http.api;

import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.handover.HandoverSnapshot;
import io.novakms.handover.ProvenImage;
import io.novakms.model.Measurement;
import io.novakms.model.Pcr;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.node.GateSnapshot;
import io.novakms.node.GateState.Unavailable;
import io.novakms.node.NodeSnapshot;
import io.novakms.node.PeerSnapshot;
import io.novakms.node.TickReport;
import io.novakms.peer.PeerDetails;
import io.novakms.peer.PeerSet;
import io.novakms.peer.ProtocolNumber;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.secret.SecretStanding;
import io.novakms.secret.SecretStatus;
import io.novakms.secret.rotation.Candidate;
import io.novakms.store.StoreTotals;
import java.net.URI;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code GET /status} (protocol, section 6), and the parts of it that the console shows, too. */
public final class StatusResponse {
  /** The protocol's extensions: those between nodes, and then those that clients use. */
  private static final List<String> EXTENSIONS =
      Stream.concat(
              ProtocolNumber.NAMES.stream(),
              Stream.of(
                  "paged_list",
                  "batch",
                  "wallet_auth",
                  "key_policies",
                  "key_proofs",
                  "nested_policies",
                  "bounded_policies",
                  "pinned_clusters",
                  "attested_callers",
                  "secret_policies",
                  "channels"))
          .toList();

  private StatusResponse() {}

  static Facts of(NodeSnapshot now, KmsConfig.Chain chain) {
    return new Facts()
        .with("node", node(now))
        .with("cluster", MembershipFacts.addTo(cluster(now, chain), now))
        .with("chain", chain(now))
        .with("last_tick", now.lastTick().map(StatusResponse::tick))
        .with("data_store", store(now.store()));
  }

  private static Facts node(NodeSnapshot now) {
    GateSnapshot gate = now.gate();
    return new Facts()
        .with("tee_wallet", now.wallet())
        .with("tee_pubkey", now.identity().map(known -> known.publicKey().hex()))
        .with("node_url", now.url())
        .with("is_operator", now.isOperator())
        .with("service_available", gate.isOpen())
        .with("takes_writes", now.takesWrites())
        .with("reason", gate.closed().map(closed -> closed.reason().code()))
        .with("reason_detail", gate.closed().map(Unavailable::detail))
        .with("starting", now.isStarting())
        .with("since", gate.since())
        .with("lease_left_ms", gate.isOpen() ? gate.leaseLeft() : null)
        .with("grace_left_ms", gate.graceLeft())
        .with("grace_cause", gate.graceCause())
        .with("master_secret", secret(now))
        .with("master_secret_initialized", now.secret().isInitialized())
        .with("journal_rewrite", now.journal().rewrite())
        .with("journal_state", now.journal().state())
        .with("attestation", attestation(now))
        .with("version", BuildVersion.VERSION)
        .with("boot_epoch", now.bootEpoch())
        .with("life", now.incarnation())
        .with("vouches", now.replication().catchUp().isCaughtUp())
        .with("awaited_members", now.replication().catchUp().waitingFor())
        .with("awaits_claims", now.replication().awaitsClaims())
        .with("protocol", EXTENSIONS)
        .with("protocol_number", ProtocolNumber.CURRENT);
  }

  /** Returns where the master secret came from, its generation, and any rotation under way. */
  public static Facts secret(NodeSnapshot now) {
    SecretStatus secret = now.secret();
    SecretStanding standing = now.standing();
    return new Facts()
        .with("state", secret.origin().word())
        .with("synced_from", secret.syncedFromUrl().map(URI::toString))
        .with("synced_from_wallet", secret.syncedFrom())
        .with("holding", standing.holding().word())
        .with("served", standing.served().map(SecretHash::toString))
        .with("origin", standing.origin().map(SecretHash::toString))
        .with("origin_pinned", standing.isPinned())
        .with("replaced", standing.replaced())
        .with("chosen", standing.chosen())
        .with("generation", now.generation())
        .with("rotation", now.rotation().candidate().map(StatusResponse::rotation));
  }

  private static Facts rotation(Candidate candidate) {
    return new Facts()
        .with("state", candidate.state())
        .with("generation", candidate.generation())
        .with("hash", candidate.hash().toString())
        .with("since", candidate.since());
  }

  /** What a node runs and allows. */
  public static Facts attestation(NodeSnapshot now) {
    HandoverSnapshot handover = now.handover();
    KmsConfig.PeerAttestation policy = handover.policy();
    Optional<Wallet> exposing =
        now.cluster().peers().stream()
            .filter(PeerSnapshot::exposesSecret)
            .map(peer -> peer.peer().wallet())
            .findFirst();
    return new Facts()
        .with("policy", policy.required() ? "require" : "observe")
        .with("trust", policy.strict() ? "strict" : "default")
        .with("measurement", handover.image().map(Measurement::toString))
        .with("problem", handover.problem())
        .with("allowed_measurements", texts(policy.images()))
        .with("allowed_signer", policy.signer().map(Pcr::hex))
        .with("predecessors", texts(policy.older().predecessors()))
        .with("refused_measurements", texts(policy.older().refused()))
        // Release 2.0.0 takes a missing field for true.
        .with("legacy_handover", false)
        .with("secret_access", handover.access().describe(exposing))
        .with("custodian_group", handover.access().custodianGroup());
  }

  private static List<String> texts(List<Measurement> images) {
    return images.stream().map(Measurement::toString).toList();
  }

  private static Facts cluster(NodeSnapshot now, KmsConfig.Chain chain) {
    PeerSet members = now.members();
    int peers = members.peers().size();
    Map<Wallet, Long> incarnations = now.incarnations().byWallet();
    return new Facts()
        .with("kms_app_id", chain.kmsAppId().value())
        .with("registry_address", chain.kmsRegistry())
        .with("app_registry_address", chain.appRegistry())
        .with("total_instances", peers + members.unknown().size() + (now.isOperator() ? 1 : 0))
        .with("rejected_instances", members.rejected().size())
        .with("unusable_members", byAddress(members.unusable()))
        .with("peers_seen", peers > PeerDetails.MAX_SEEN ? null : seen(now.cluster().peers()))
        .with("lives", incarnations.size() > PeerDetails.MAX_SEEN ? null : byAddress(incarnations))
        .with("attestations", byAddress(proofs(now)));
  }

  /** The first of {@code all}, as many as a peer reads, in the order of their addresses. */
  private static Facts byAddress(Map<Wallet, ?> all) {
    Facts facts = new Facts();
    all.keySet().stream()
        .limit(PeerDetails.MAX_SEEN)
        .sorted(Comparator.comparing(Wallet::address))
        .forEach(wallet -> facts.with(wallet.address(), all.get(wallet)));
    return facts;
  }

  /** Returns the wallets of the {@code peers} that this node sees. */
  public static List<Wallet> seen(List<PeerSnapshot> peers) {
    return peers.stream().filter(PeerSnapshot::isSeen).map(peer -> peer.peer().wallet()).toList();
  }

  /** What members proved of the programs that they run. */
  private static Map<Wallet, Facts> proofs(NodeSnapshot now) {
    Map<Wallet, Facts> proofs = new LinkedHashMap<>();
    for (PeerSnapshot peer : now.cluster().peers()) {
      Wallet wallet = peer.peer().wallet();
      now.handover().of(wallet).ifPresent(finding -> proofs.put(wallet, proof(finding)));
    }
    return proofs;
  }

  private static Facts proof(ProvenImage finding) {
    return new Facts()
        .with("result", finding.verdict().word())
        .with("detail", finding.detail().isEmpty() ? null : finding.detail())
        .with("measurement", finding.image().map(Measurement::toString))
        .with("checked_at_ms", finding.at().toEpochMilli());
  }

  /** The latest block that was read. */
  public static Facts chain(NodeSnapshot now) {
    return new Facts()
        .with("block", now.members().block().map(ChainBlock::number))
        .with("block_time", now.members().block().map(ChainBlock::timestamp))
        .with("read_at", now.members().refreshedAt())
        .with("age_ms", now.chainAge());
  }

  /** A tick with its steps. */
  public static Facts tick(TickReport tick) {
    return new Facts()
        .with("number", tick.number())
        .with("started_at", tick.startedAt())
        .with("duration_ms", tick.duration())
        .with("chain_round_trips", tick.chainRoundTrips())
        .with("steps", tick.steps().stream().map(StatusResponse::step).toList());
  }

  private static Facts step(TickReport.StepReport step) {
    return new Facts()
        .with("step", step.step().word())
        .with("outcome", step.outcome())
        .with("duration_ms", step.duration())
        .with("detail", step.detail());
  }

  private static Facts store(StoreTotals store) {
    return new Facts()
        .with("namespaces", store.namespaces())
        .with("total_keys", store.values())
        .with("total_bytes", store.bytes());
  }
}
