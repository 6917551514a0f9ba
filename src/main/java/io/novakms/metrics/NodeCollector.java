package io.novakms.metrics;

import io.novakms.config.KmsConfig;
import io.novakms.node.CurrentFindings;
import io.novakms.node.Finding;
import io.novakms.node.Gate;
import io.novakms.node.NodeObserver;
import io.novakms.node.NodeSnapshot;
import io.novakms.peer.PeerSet;
import io.novakms.registry.rpc.ChainBlock;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.function.UnaryOperator;

/** The state of the node at each scrape, all of it from one {@link NodeSnapshot}. */
record NodeCollector(NodeObserver observer, Gate gate) implements MultiCollector {
  @Override
  public MetricSnapshots collect() {
    NodeSnapshot now = observer.snapshot();
    KmsConfig config = observer.settings().current();
    Samples samples = new Samples();
    GateSamples.add(now.gate(), gate, config.tick().lease(), samples);
    StoreSamples.add(now.store(), config.store(), samples);
    JournalSamples.add(now.journal(), samples);
    RotationSamples.add(now, samples);
    PeerSamples.add(now.cluster(), samples);
    PeerSamples.addRoundTrips(now.cluster().roundTrips(now.takenAt(), config), samples);
    PeerSamples.addMajority(now, samples);
    samples.gauge(
        "create_only_unprotected_by",
        "Members without conditional writes, which leave KMS_CREATE_ONLY_KEYS unprotected",
        now.replication().unprotectedBy().size());
    addChain(now.members(), samples);
    addFindings(CurrentFindings.of(observer, now, config, UnaryOperator.identity()), samples);
    return samples.snapshots();
  }

  private static void addFindings(List<Finding> findings, Samples samples) {
    samples
        .each(findings.stream().map(NodeCollector::labels).distinct().toList(), labels -> labels)
        .gauge(
            "findings", "1 for each finding on the node's page, for as long as it lasts", _ -> 1);
  }

  private static Labels labels(Finding finding) {
    return Labels.of("code", finding.code(), "severity", Meters.word(finding.severity()));
  }

  /** What was last read of the chain; not a number before the first read. */
  private static void addChain(PeerSet members, Samples samples) {
    samples
        .gauge(
            "chain_head_block",
            "The block that the chain was last read at",
            members.block().map(block -> (double) block.number()).orElse(Double.NaN))
        .gauge(
            "chain_head_timestamp_seconds",
            "The timestamp of the block that was last read, in Unix seconds",
            Meters.seconds(members.block().map(ChainBlock::timestamp)))
        .gauge(
            "chain_read_timestamp_seconds",
            "When the chain was last read, in Unix seconds",
            Meters.seconds(members.refreshedAt()));
  }
}
