package io.novakms.http.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.admin.RemoteAdmin;
import io.novakms.crypto.MasterSecret;
import io.novakms.http.guard.PersonGuard.OperatorRequest;
import io.novakms.http.message.Fields;
import io.novakms.journal.BackupTransfers;
import io.novakms.journal.Backups;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.Base64;
import java.util.Optional;

/**
 * The requests and responses that carry a backup in chunks. A request without {@code transfer}
 * begins a transfer. Only the first and the last chunk are audit events.
 */
@Dependent
public class BackupChunks {
  private static final int MAX_TRANSFER_CHARS = 64;

  private final BackupTransfers transfers;
  private final RemoteAdmin admin;
  private final Gate gate;

  /** Transfers backups while {@code gate} holds a verified master secret, open or not. */
  @Inject
  public BackupChunks(BackupTransfers transfers, RemoteAdmin admin, Gate gate) {
    this.transfers = transfers;
    this.admin = admin;
    this.gate = gate;
  }

  JsonNode download(OperatorRequest request) {
    Fields fields = new Fields(request.body());
    Optional<String> named = fields.optionalText("transfer", MAX_TRANSFER_CHARS);
    long offset = fields.number("offset", 0, 0, Long.MAX_VALUE);
    BackupTransfers.Chunk chunk;
    try (GatePermit permit = gate.enterAsPeer()) {
      MasterSecret secret = permit.secret().secret();
      chunk =
          transfers.download(
              secret, named.orElseGet(() -> transfers.beginDownload(secret)), offset);
    }
    audit(request, named, chunk.isLast(), chunk.file() + ": " + chunk.records() + " records", "");
    return JsonNodeFactory.instance
        .objectNode()
        .put("transfer", chunk.transfer())
        .put("file", chunk.file())
        .put("data", Base64.getEncoder().encodeToString(chunk.bytes()))
        .put("records", chunk.records())
        .put("last", chunk.isLast());
  }

  JsonNode upload(OperatorRequest request) {
    Fields fields = new Fields(request.body());
    Optional<String> named = fields.optionalText("transfer", MAX_TRANSFER_CHARS);
    long offset = fields.number("offset", 0, 0, Long.MAX_VALUE);
    byte[] bytes = fields.bytes("data", BackupTransfers.CHUNK_BYTES, "the size of a chunk");
    boolean merges = fields.flag("merge");
    boolean isLast = fields.flag("last");
    boolean allowsOlder = fields.flag("older_generation");
    String transfer;
    Backups.Restored totals;
    try (GatePermit permit = gate.enterAsPeer()) {
      MasterSecret secret = permit.secret().secret();
      transfer = named.orElseGet(() -> transfers.beginUpload(secret, allowsOlder));
      totals = transfers.upload(secret, transfer, offset, bytes, merges, isLast);
    }
    String summary =
        totals.records() + " records, " + (merges ? totals.changed() + " changed" : "checked only");
    audit(request, named, isLast, summary, allowsOlder ? "; older generations allowed" : "");
    ObjectNode response =
        merges && isLast
            ? admin.pushRestored(totals)
            : JsonNodeFactory.instance.objectNode().put("records", totals.records());
    return response.put("transfer", transfer);
  }

  private static void audit(
      OperatorRequest request,
      Optional<String> transfer,
      boolean isLast,
      String summary,
      String note) {
    if (isLast || transfer.isEmpty()) {
      request.audit().detail((isLast ? summary : "started") + note);
    } else {
      request.audit().onlyFailures();
    }
  }
}
