package io.novakms.http.console;

import io.novakms.config.KmsConfig;
import io.novakms.http.api.Facts;
import io.novakms.metrics.RecentRequests;
import io.novakms.model.Wallet;
import io.novakms.node.CertificateStatus;
import io.novakms.node.NodeSnapshot;
import io.novakms.node.NodeVitals;
import io.novakms.node.PeerSnapshot;
import io.novakms.peer.Probe;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Optional;

/** The first row of the console: what an operator asks first. It has nothing about single apps. */
final class ConsoleVitals {
  private ConsoleVitals() {}

  /**
   * Returns the row. The certificate and the balance are public anyway.
   *
   * @param requests empty if the reader may not see what is otherwise only in the metrics; the last
   *     backup is then left out too
   */
  static Facts of(
      NodeVitals node,
      NodeSnapshot now,
      KmsConfig config,
      CertificateStatus certificate,
      Optional<RecentRequests.Totals> requests) {
    return new Facts()
        .with("development", node.isDevelopment() || config.auth().devIdentity())
        .with("requests", requests.map(ConsoleVitals::requests))
        .with("backup", requests.map(shown -> backup(node, now)))
        .with(
            "certificate",
            new Facts()
                .with("expires_at", certificate.expiry())
                .with("problem", certificate.problem())
                .with("reload_failed", certificate.reloadFailed()))
        .with("balance_wei", node.balance().get().map(BigInteger::toString));
  }

  /** Returns the newest backup that this node has made or that a member reports. */
  private static Facts backup(NodeVitals node, NodeSnapshot now) {
    Optional<Instant> newest = node.lastBackup().get();
    Optional<Wallet> member = Optional.empty();
    for (PeerSnapshot peer : now.cluster().peers()) {
      Optional<Instant> reported = peer.probe().flatMap(ConsoleVitals::lastBackup);
      if (reported.filter(newest.orElse(Instant.EPOCH)::isBefore).isPresent()) {
        newest = reported;
        member = Optional.of(peer.peer().wallet());
      }
    }
    return new Facts().with("completed_at", newest).with("member", member);
  }

  private static Optional<Instant> lastBackup(Probe probe) {
    return probe.status().stream()
        .flatMapToLong(status -> status.details().backupAgeMs().stream())
        .mapToObj(probe.checkedAt()::minusMillis)
        .findFirst();
  }

  private static Facts requests(RecentRequests.Totals totals) {
    return new Facts()
        .with("window_ms", RecentRequests.WINDOW)
        .with("answered", totals.answered())
        .with("refused", totals.refused())
        .with("failed", totals.failed());
  }
}
