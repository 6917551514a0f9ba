package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.caller.CallException;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.journal.BackupTransfers;
import io.novakms.model.AppId;
import io.novakms.model.ErasableKeys;
import io.novakms.model.SecretHash;
import io.novakms.tool.ToolException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms node restore}. */
@Command(
    name = "restore",
    description =
        "Merge a backup, and push it to the other members. Newer values are kept. Succeeds if a"
            + " majority holds every record. A complete backup also opens the nodes that wait for"
            + " lost data, and first salvages damaged journals as 'node lost self' does.",
    footer = {
      "  nova-kms node restore backup-20261226-120000-000-2518c46a.backup --dir node-1",
      "  nova-kms node restore --upload kms.backup --node https://kms-1.example.org",
      "  nova-kms node restore --upload backups/ --dry-run --node https://kms-1.example.org",
      "  nova-kms node restore --upload kms.backup --app 2 --as monday --node https://kms-1.example.org"
    })
final class RestoreCommand extends NodeSubcommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      description = "A backup in the node's KMS_DATA_DIR.")
  private String name;

  @Option(
      names = "--upload",
      paramLabel = "FILE",
      description =
          "Send this file, or the newest complete backup in this directory. Needs --node, and no"
              + " disk at the node.")
  private Path source;

  @Option(
      names = "--older-generation",
      description =
          "Accept a backup from before a rotation. Anyone who has that generation of the master"
              + " secret can forge one, so be sure where the file comes from.")
  private boolean allowsOlder;

  @Option(
      names = "--revive-deleted",
      description =
          "Merge a backup that is older than TOMBSTONE_RETENTION_MS, although no member reports lost data. Values and secrets that were deleted since can return.")
  private boolean revivesDeleted;

  @Option(
      names = "--dry-run",
      description =
          "Change nothing. Check that the whole file opens, and show its time and what a restore"
              + " would change. Exits with 1 if the backup was incomplete.")
  private boolean isDryRun;

  @Option(
      names = "--app",
      paramLabel = "ID",
      description =
          "Merge nothing. Copy this app's values to nova-kms/restored/NAME/ instead, where the app"
              + " can read them for a week. Needs --as.")
  private AppId app;

  @Option(names = "--as", paramLabel = "NAME", description = "With --app: the NAME of the copies.")
  private String copies;

  @Option(
      names = "--prefix",
      paramLabel = "P",
      description = "With --app: copy only the values whose keys start with P.")
  private String prefix;

  @Option(
      names = "--include-erased",
      negatable = true,
      description =
          "With --app: whether to copy the erasable keys that were erased since the backup. Default: leave them out, and exit with 1 if there are any, unless --prefix names one.")
  private Boolean includesErased;

  @Override
  boolean usesLastKnownNodes() {
    return isDryRun;
  }

  @Override
  ExitCode run(NodeAccess node) {
    if ((name == null) == (source == null)) {
      throw new ToolException("Name either a backup on the node, or a file with --upload");
    }
    if ((app == null) != (copies == null)
        || app == null && (prefix != null || includesErased != null)) {
      throw new ToolException(
          "--app and --as must be given together, and --prefix and --include-erased need both");
    }
    if (source != null && Files.isDirectory(source)) {
      source = new BackupDirectory(source).newestComplete(secretOf(node), output());
    }
    if (source != null && !Files.isRegularFile(source)) {
      throw new ToolException(source + " does not exist, or is not a regular file");
    }
    progress("Checking the backup.");
    if (app != null) {
      return copy(node);
    }
    return isDryRun ? check(node) : merge(node);
  }

  private static Optional<SecretHash> secretOf(NodeAccess node) {
    JsonNode status = node.call(AdminOperation.STATUS);
    return Optional.ofNullable(status.path("secret_hash").stringValue(null)).map(SecretHash::new);
  }

  private ExitCode check(NodeAccess node) {
    JsonNode report = read(node, AdminOperation.CHECK_BACKUP, options());
    output().result(report, () -> new RestoreOutput(output()).checked(report));
    warnWithoutCustodians(node);
    return ExitCode.okIf(!warnIfIncomplete(report));
  }

  private ExitCode copy(NodeAccess node) {
    ObjectNode request = options().put("app", app.toString()).put("name", copies);
    request.put("prefix", Objects.toString(prefix, "")).put("dry_run", isDryRun);
    boolean withErased = Boolean.TRUE.equals(includesErased);
    request.put("include_erased", withErased);
    AdminOperation operation =
        withErased ? AdminOperation.RESTORE_APP_WITH_ERASED : AdminOperation.RESTORE_APP;
    JsonNode result = read(node, operation, request);
    output().result(result, () -> new RestoreOutput(output()).copied(result, isDryRun));
    long erased = result.path("erased").asLong(0);
    if (erased > 0 && includesErased == null && !namesErasableKey()) {
      // A thief may have erased them, and a script would not notice that the copies lack them.
      progress(
          "Erased keys were left out. Add --include-erased to copy them, or --no-include-erased to accept that.");
      return ExitCode.REFUSED;
    }
    long available = result.path("copied").asLong(0) + result.path("present").asLong(0);
    long wanted = result.path("values").asLong(0) - erased;
    return ExitCode.okIf(available > 0 && available == wanted);
  }

  private boolean namesErasableKey() {
    return prefix != null && prefix.startsWith(ErasableKeys.PREFIX) && !prefix.endsWith("/");
  }

  private ExitCode merge(NodeAccess node) {
    JsonNode restored = source == null ? byName(node, mergeOperation(), options()) : upload(node);
    JsonNode delivery = restored.path("delivery");
    output().result(restored, () -> new RestoreOutput(output()).merged(restored));
    warnIfIncomplete(restored);
    JsonNode problem = restored.path("data_problem");
    if (problem.isString()) {
      progress("The recovery is not finished: " + problem.asString("") + ".");
    }
    return ExitCode.okIf(delivery.path("not_replicated").asLong(1) == 0 && !problem.isString());
  }

  private AdminOperation mergeOperation() {
    if (revivesDeleted) {
      return AdminOperation.RESTORE_REVIVING;
    }
    return allowsOlder ? AdminOperation.RESTORE_OLDER : AdminOperation.RESTORE;
  }

  private boolean warnIfIncomplete(JsonNode report) {
    boolean isIncomplete = BooleanNode.FALSE.equals(report.get("complete"));
    if (isIncomplete) {
      progress("This backup was incomplete when it was made, so it may lack values.");
    }
    return isIncomplete;
  }

  private ObjectNode options() {
    return Output.object().put("older_generation", allowsOlder);
  }

  private JsonNode read(NodeAccess node, AdminOperation operation, ObjectNode request) {
    return source == null
        ? byName(node, operation, request)
        : send(node, request.put("merge", false));
  }

  private ObjectNode byName(NodeAccess node, AdminOperation operation, ObjectNode request) {
    try {
      return node.call(operation, request.put("file", name));
    } catch (CommandException | CallException e) {
      if (name.contains("/") || new File(name).isFile()) {
        progress(
            "NAME must be a backup in the node's KMS_DATA_DIR. To send a file from elsewhere,"
                + " use --upload FILE --node URL.");
      }
      throw e;
    }
  }

  /** The node cannot hold the file, so it is sent twice: a damaged backup must change nothing. */
  private ObjectNode upload(NodeAccess node) {
    send(node, options().put("merge", false));
    progress("Merging the backup, and pushing it to the other members.");
    return send(node, options().put("merge", true).put("revive_deleted", revivesDeleted));
  }

  private ObjectNode send(NodeAccess node, ObjectNode request) {
    try (InputStream file = Files.newInputStream(source)) {
      for (long offset = 0; ; offset += BackupTransfers.CHUNK_BYTES) {
        byte[] bytes = file.readNBytes(BackupTransfers.CHUNK_BYTES);
        boolean isLast = bytes.length < BackupTransfers.CHUNK_BYTES;
        request.put("offset", offset).put("last", isLast);
        request.put("data", Base64.getEncoder().encodeToString(bytes));
        ObjectNode response = node.call(AdminOperation.UPLOAD, request);
        if (isLast) {
          return response.put("file", source.toString()).without("transfer");
        }
        request.set("transfer", response.get("transfer"));
        if (offset > 0 && offset % Download.PROGRESS_BYTES == 0) {
          progress("Sent " + (offset >> 20) + " MiB.");
        }
      }
    } catch (IOException e) {
      throw new ToolException(source + " cannot be read");
    }
  }
}
