package io.novakms.sync.repair;

import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.sync.TransferSize;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The state that a node's snapshots and comparisons share, so that they do not move the same
 * records, and so that a message's size outlasts the comparison that found it. Thread-safe.
 */
public final class TransferState {
  /** A report expires, because the ticks that drive the transfer may stop at an earlier step. */
  private static final Duration REPORT_LIFETIME = Duration.ofMinutes(1);

  /** The turn to bring records to this node. */
  final BulkTurn incoming;

  private final Ticker ticker;
  private final long maxPayloadBytes;
  private final Map<Wallet, Link> links = new ConcurrentHashMap<>();
  private volatile Optional<Report> loading = Optional.empty();

  /** The turn to send records to one peer, and the size of a comparison's messages. */
  record Link(BulkTurn outgoing, TransferSize size) {}

  private record Report(String progress, long at) {}

  /** Creates the state of a node without transfers. */
  public TransferState(Ticker ticker, long maxPayloadBytes) {
    this.maxPayloadBytes = maxPayloadBytes;
    this.ticker = ticker;
    this.incoming = new BulkTurn(ticker);
  }

  /** Reports the progress of the transfer before the gate opens, in words for an operator. */
  public void reportLoading(String progress) {
    loading = Optional.of(new Report(progress, ticker.nanos()));
  }

  /** Reports that no such transfer runs. */
  public void endLoading() {
    loading = Optional.empty();
  }

  /** Returns the progress of the transfer before the gate opens; empty if none runs. */
  public Optional<String> loading() {
    return loading
        .filter(report -> ticker.nanos() - report.at() < REPORT_LIFETIME.toNanos())
        .map(Report::progress);
  }

  Link link(Wallet peer) {
    return links.computeIfAbsent(
        peer, any -> new Link(new BulkTurn(ticker), new TransferSize(maxPayloadBytes)));
  }

  /** Forgets former members. */
  void retain(PeerSet members) {
    links.keySet().removeIf(wallet -> !members.mayBePeer(wallet));
  }
}
