package io.novakms.http.api;

import io.novakms.admin.AppRestore;
import io.novakms.admin.RemoteAdmin;
import io.novakms.crypto.MasterSecret;
import io.novakms.http.guard.PersonGuard.OperatorRequest;
import io.novakms.http.message.Fields;
import io.novakms.journal.BackupNames;
import io.novakms.journal.BackupReport;
import io.novakms.journal.BackupTransfers;
import io.novakms.journal.BackupUse;
import io.novakms.model.KmsException;
import io.novakms.node.BackupPreparation;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.Base64;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The requests and responses that carry a backup in chunks. A request without {@code transfer}
 * begins a transfer. Only the first and the last chunk are audit events.
 */
@Dependent
public record BackupChunks(
    BackupTransfers transfers, BackupPreparation preparation, RemoteAdmin admin, Gate gate) {
  private static final int MAX_TRANSFER_CHARS = 64;

  /** Transfers backups whether {@code gate} is open or not. */
  @Inject
  public BackupChunks {}

  JsonNode download(OperatorRequest request) {
    Fields fields = new Fields(request.body());
    Optional<String> named = fields.optionalText("transfer", MAX_TRANSFER_CHARS);
    long offset = fields.number("offset", 0, 0, Long.MAX_VALUE);
    MasterSecret secret = preparation.lastVerifiedSecret().secret();
    if (fields.flag("saved")) {
      transfers.saved(secret, fields.text("transfer"), offset);
      request.audit().detail("saved");
      return JsonNodeFactory.instance.objectNode();
    }
    BackupTransfers.Chunk chunk =
        transfers.download(secret, named.orElseGet(this::beginDownload), offset);
    // A caller need not say when it has saved the file.
    if (chunk.isLast() && !fields.flag("confirms")) {
      transfers.saved(secret, chunk.transfer(), offset + chunk.bytes().length);
    }
    audit(request, named, chunk.isLast(), chunk.file() + ": " + chunk.records() + " records", "");
    ObjectNode response =
        JsonNodeFactory.instance
            .objectNode()
            .put("transfer", chunk.transfer())
            .put("file", chunk.file())
            .put("data", Base64.getEncoder().encodeToString(chunk.bytes()))
            .put("records", chunk.records())
            .put("last", chunk.isLast())
            .put("complete", chunk.missing().isEmpty())
            .put("missing", chunk.missing().orElse(null));
    BackupNames.generations(secret).forEach(response.putArray("generations")::add);
    return response;
  }

  JsonNode upload(OperatorRequest request) {
    Fields fields = new Fields(request.body());
    Optional<String> named = fields.optionalText("transfer", MAX_TRANSFER_CHARS);
    long offset = fields.number("offset", 0, 0, Long.MAX_VALUE);
    byte[] bytes = fields.bytes("data", BackupTransfers.CHUNK_BYTES, "the size of a chunk");
    boolean isLast = fields.flag("last");
    boolean allowsOlder = fields.flag("older_generation");
    boolean revivesDeleted = fields.flag("revive_deleted");
    Optional<AppRestore> copies = appRestore(fields);
    BackupUse use =
        copies
            .map(app -> app.use(allowsOlder))
            .orElse(new BackupUse(fields.flag("merge"), allowsOlder));
    MasterSecret secret = secretFor(use);
    if (use.merges() && named.isEmpty()) {
      admin.prepareRestore(
          () -> transfers.preview(secret, allowsOlder, bytes, isLast), revivesDeleted);
    }
    String transfer = named.orElseGet(() -> transfers.beginUpload(secret, use));
    BackupReport report = transfers.upload(secret, transfer, use, offset, bytes, isLast);
    String note =
        (revivesDeleted ? "; deleted values may return" : "")
            + (allowsOlder ? "; older generations allowed" : "");
    String summary =
        report.records()
            + " records, "
            + (use.merges() ? report.changed() + " changed" : "checked only");
    audit(request, named, isLast, summary, note);
    ObjectNode response;
    if (!isLast) {
      response = JsonNodeFactory.instance.objectNode().put("records", report.records());
    } else if (copies.isPresent()) {
      response = admin.copy(copies.get(), report, done -> request.audit().detail(done + note));
    } else {
      response = use.merges() ? admin.pushRestored(report) : admin.checked(report);
    }
    return response.put("transfer", transfer);
  }

  private String beginDownload() {
    try {
      return transfers.beginDownload(preparation.prepare());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KmsException(KmsException.Kind.UNAVAILABLE, "the operation was interrupted", e);
    }
  }

  /** Only a merge changes the store, and so needs a secret that the chain still confirms. */
  private MasterSecret secretFor(BackupUse use) {
    if (!use.merges()) {
      return preparation.lastVerifiedSecret().secret();
    }
    try (GatePermit permit = gate.enterAsPeer()) {
      return permit.secret().secret();
    }
  }

  private static Optional<AppRestore> appRestore(Fields fields) {
    return fields.has("app")
        ? Optional.of(
            AppRestore.of(
                fields.text("app"),
                fields.text("name"),
                fields.text("prefix", ""),
                fields.flag("dry_run"),
                fields.flag("include_erased")))
        : Optional.empty();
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
