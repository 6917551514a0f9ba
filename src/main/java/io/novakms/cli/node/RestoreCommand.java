package io.novakms.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.admin.AdminOperation;
import io.novakms.caller.CallException;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.journal.BackupTransfers;
import io.novakms.tool.ToolException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code nova-kms node restore}. */
@Command(
    name = "restore",
    description =
        "Merge a backup, and push it to the other members. Newer values are kept. Succeeds if a"
            + " majority holds every record.",
    footer = {
      "  nova-kms node restore backup-20261226-120000-000-2518c46a.backup --dir node-1",
      "  nova-kms node restore --upload kms.backup --node https://kms-1.example.org"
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
      description = "Send this file. Needs --node, and no disk at the node.")
  private Path source;

  @Option(
      names = "--older-generation",
      description =
          "Accept a backup from before a rotation. Anyone who has that generation of the master"
              + " secret can forge one, so be sure where the file comes from.")
  private boolean allowsOlder;

  @Override
  ExitCode run(NodeAccess node) {
    if ((name == null) == (source == null)) {
      throw new ToolException("Name either a backup on the node, or a file with --upload");
    }
    output().progress("Checking the backup.");
    JsonNode restored = source == null ? restoreByName(node) : upload(node);
    // Release 1.0.0 restores without pushing.
    JsonNode delivery =
        restored.has("delivery")
            ? restored.get("delivery")
            : node.call(AdminOperation.PUSH, Output.object());
    String totals =
        "Restored " + restored.path("records") + " records, " + restored.path("changed") + " new.";
    output()
        .result(
            restored,
            () -> {
              output().line(totals);
              printDelivery(delivery);
            });
    return okIf(delivery.path("not_replicated").asLong(1) == 0);
  }

  private ObjectNode restoreByName(NodeAccess node) {
    try {
      return node.call(
          allowsOlder ? AdminOperation.RESTORE_OLDER : AdminOperation.RESTORE,
          Output.object().put("file", name));
    } catch (CommandException | CallException e) {
      if (name.contains("/") || new File(name).isFile()) {
        output()
            .progress(
                "NAME must be a backup in the node's KMS_DATA_DIR. To send a file from elsewhere,"
                    + " use --upload FILE --node URL.");
      }
      throw e;
    }
  }

  /** The node cannot hold the file, so it is sent twice: a damaged backup must change nothing. */
  private ObjectNode upload(NodeAccess node) {
    if (!Files.isRegularFile(source)) {
      throw new ToolException(source + " does not exist, or is not a regular file");
    }
    try {
      send(node, false);
      output().progress("Merging the backup, and pushing it to the other members.");
      return send(node, true).without("transfer");
    } catch (IOException e) {
      throw new ToolException(source + " cannot be read");
    }
  }

  private ObjectNode send(NodeAccess node, boolean merges) throws IOException {
    ObjectNode request = Output.object().put("merge", merges).put("older_generation", allowsOlder);
    try (InputStream file = Files.newInputStream(source)) {
      for (long offset = 0; ; offset += BackupTransfers.CHUNK_BYTES) {
        byte[] bytes = file.readNBytes(BackupTransfers.CHUNK_BYTES);
        boolean isLast = bytes.length < BackupTransfers.CHUNK_BYTES;
        request.put("offset", offset).put("last", isLast);
        request.put("data", Base64.getEncoder().encodeToString(bytes));
        ObjectNode response = node.call(AdminOperation.UPLOAD, request);
        if (isLast) {
          return response;
        }
        request.set("transfer", response.get("transfer"));
        if (offset > 0 && offset % BackupCommand.PROGRESS_BYTES == 0) {
          output().progress("Sent " + (offset >> 20) + " MiB.");
        }
      }
    }
  }
}
