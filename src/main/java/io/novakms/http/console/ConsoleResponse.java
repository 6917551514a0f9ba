package io.novakms.http.console;

import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.diagnostics.Counts;
import io.novakms.http.api.Facts;
import io.novakms.http.api.MembershipFacts;
import io.novakms.http.api.StatusResponse;
import io.novakms.http.message.DisplayText;
import io.novakms.journal.JournalStatus;
import io.novakms.metrics.BatchMeters;
import io.novakms.metrics.NodeMetrics;
import io.novakms.metrics.SecretOperation;
import io.novakms.metrics.SignatureMeters;
import io.novakms.model.Wallet;
import io.novakms.node.DrainResult;
import io.novakms.node.GateSnapshot;
import io.novakms.node.GateState.Unavailable;
import io.novakms.node.JournalSnapshot;
import io.novakms.node.NodeSnapshot;
import io.novakms.node.ReplicationSnapshot;
import io.novakms.node.TickReport;
import io.novakms.node.TickReport.Outcome;
import io.novakms.node.TickReport.StepReport;
import io.novakms.peer.ServiceVerdict;
import io.novakms.signing.Signable.Kind;
import io.novakms.store.StoreTotals;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * {@code GET /console/state}: all that the console shows, in one answer. It is the page's own and
 * changes with it; programs use {@code /status} and {@code /nodes}. Times are by this node's clock.
 */
final class ConsoleResponse {
  private static final int MAX_WALLETS = 20;

  private ConsoleResponse() {}

  static Facts of(
      NodeSnapshot now,
      ServiceVerdict verdict,
      KmsConfig config,
      NodeMetrics metrics,
      Optional<DrainResult> drain) {
    return new Facts()
        .with("now", now.takenAt())
        .with("node", node(now, config.inEnclave()))
        .with("verdict", verdict)
        .with("gate", gate(now.gate(), config.tick().lease(), drain))
        .with("master_secret", StatusResponse.secret(now))
        .with("ticks", ticks(now, config.tick().interval()))
        .with("chain", StatusResponse.chain(now))
        .with("data_store", store(now, config.store()))
        .with("journal", journal(now.journal()))
        .with("replication", MembershipFacts.addTo(replication(now.replication()), now))
        .with("signatures", signatures(metrics.signatures()))
        .with("secrets", secrets(metrics.secrets()))
        .with("batches", batches(metrics.batches()))
        .with("cluster", ConsoleCluster.of(now, verdict, config));
  }

  private static Facts node(NodeSnapshot now, boolean inEnclave) {
    return new Facts()
        .with("tee_wallet", now.wallet())
        .with("url", now.url().map(DisplayText::text))
        .with("version", BuildVersion.VERSION)
        .with("boot_epoch", now.bootEpoch())
        .with("is_operator", now.isOperator())
        .with("in_enclave", inEnclave)
        .with("attestation", StatusResponse.attestation(now));
  }

  private static Facts gate(GateSnapshot gate, Duration lease, Optional<DrainResult> drain) {
    String progress = drain.map(done -> "the drain is " + done.progress() + "; ").orElse("");
    Optional<Unavailable> why = gate.closed().or(gate::doubt);
    return new Facts()
        .with("open", gate.isOpen())
        .with("reason", why.map(seen -> seen.reason().code()))
        .with("detail", why.map(seen -> DisplayText.cause(progress + seen.detail())))
        .with("since", gate.since())
        .with("lease_left_ms", gate.isOpen() ? gate.leaseLeft() : null)
        .with("grace_left_ms", gate.graceLeft())
        .with("lease_ms", lease);
  }

  private static Facts ticks(NodeSnapshot now, Duration interval) {
    return new Facts()
        .with("interval_ms", interval)
        .with("last", now.lastTick().map(StatusResponse::tick))
        .with("history", now.ticks().stream().map(ConsoleResponse::pastTick).toList());
  }

  /** A tick in short: its last step. */
  private static Facts pastTick(TickReport tick) {
    Optional<StepReport> last = tick.steps().stream().reduce((earlier, later) -> later);
    Optional<StepReport> failed = last.filter(step -> step.outcome() != Outcome.OK);
    return new Facts()
        .with("number", tick.number())
        .with("started_at", tick.startedAt())
        .with("duration_ms", tick.duration())
        .with("step", last.map(step -> step.step().word()))
        .with("outcome", last.map(StepReport::outcome))
        .with("detail", failed.map(step -> DisplayText.cause(step.detail())));
  }

  private static Facts store(NodeSnapshot now, KmsConfig.Store limits) {
    StoreTotals store = now.store();
    return new Facts()
        .with("namespaces", store.namespaces())
        .with("keys", store.values())
        .with("tombstones", store.tombstones())
        .with("bytes", store.bytes())
        .with("history_bytes", store.historyBytes())
        .with("max_bytes", limits.maxStoreBytes())
        .with("max_app_bytes", limits.maxAppBytes())
        .with("set_aside_secrets", store.formerSecrets())
        .with("set_aside_bytes", store.formerBytes())
        .with("changes", now.changes());
  }

  private static Facts journal(JournalSnapshot now) {
    Optional<JournalStatus> journal = now.journal();
    return new Facts()
        .with("state", now.state())
        .with("rewrite", now.rewrite())
        .with("problem", journal.flatMap(JournalStatus::problem).map(DisplayText::cause))
        .with("bytes", journal.map(JournalStatus::bytes))
        .with("queued_records", journal.map(JournalStatus::queuedRecords))
        .with("last_sync", journal.flatMap(JournalStatus::lastSync));
  }

  private static Facts replication(ReplicationSnapshot now) {
    Set<Wallet> awaited = now.catchUp().waitingFor();
    return new Facts()
        .with("awaited", awaited.stream().limit(MAX_WALLETS).toList())
        .with("total_awaited", awaited.size())
        .with("waiting_writes", now.waitingWrites())
        .with("not_replicated_writes", now.notReplicated())
        .with("waiting_reads", now.waitingReads())
        .with("undecided_reads", now.undecidedReads())
        .with("differing_peers", now.differingPeers())
        .with("uncompared_peers", now.uncomparedPeers())
        .with("repaired_records", now.repairedRecords())
        .with("conflicts", now.claims().conflicts())
        .with("undecided_claims", now.claims().undecided())
        .with("claimed_keys", now.claims().keys())
        .with("unprotected_by", now.unprotectedBy().stream().limit(MAX_WALLETS).toList());
  }

  private static Facts secrets(Counts<SecretOperation> counts) {
    return new Facts()
        .with("set", counts.of(SecretOperation.SET))
        .with("deleted", counts.of(SecretOperation.DELETE));
  }

  private static Facts batches(BatchMeters counts) {
    return new Facts()
        .with("requests", counts.batches())
        .with("operations", counts.operations())
        .with("list_pages", counts.pages());
  }

  /** How much was signed with keys of apps: never what, nor for whom. */
  private static Facts signatures(SignatureMeters counts) {
    return new Facts()
        .with("messages", counts.of(Kind.MESSAGE))
        .with("digests", counts.of(Kind.DIGEST))
        .with("typed_data", counts.of(Kind.TYPED_DATA))
        .with("transactions", counts.of(Kind.TRANSACTION))
        .with("authorizations", counts.of(Kind.AUTHORIZATION));
  }
}
