package io.novakms.cli.audit;

import io.novakms.audit.AuditStatus;
import io.novakms.audit.Predecessor;
import io.novakms.model.Wallet;
import io.novakms.wiring.server.RunNote;
import java.nio.file.Path;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * A node's latest event, according to a source other than its log. It must be obtained before the
 * log is read, because a running node keeps writing.
 *
 * @param source names that source in a sentence
 * @param node the node's wallet
 * @param isCertain false if the node may have come further
 */
record LatestEvent(String source, String node, String runSha256, long seq, boolean isCertain) {
  /** Reads a member's status, which lacks the latest event if the member is native. */
  static Optional<LatestEvent> ofStatus(Wallet member, JsonNode status) {
    JsonNode audit = status.at("/log/audit");
    long seq = audit.path("seq").longValue(0);
    return Optional.ofNullable(audit.path("run_sha256").stringValue(null))
        .filter(run -> audit.path("seq").isIntegralNumber())
        .map(run -> new LatestEvent("the node", member.address(), run, seq, true));
  }

  /** Reads the note beside a key store, if there is one. */
  static Optional<LatestEvent> ofNote(Path keystore, Path auditLog) {
    Path file = RunNote.beside(keystore);
    Optional<RunNote> note = RunNote.read(file);
    if (note.isEmpty()) {
      return Optional.empty();
    }
    Predecessor end = note.get().judge(Optional.of(auditLog), RunNote.currentBoot());
    return end.last()
        .map(
            last ->
                new LatestEvent(
                    file.toString(),
                    note.get().wallet(),
                    AuditStatus.hashOfRun(last.run()),
                    last.seq(),
                    end.isProven()));
  }
}
