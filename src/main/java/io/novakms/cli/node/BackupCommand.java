package io.novakms.cli.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Base64;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code nova-kms node backup}. */
@Command(
    name = "backup",
    description = "Make an encrypted backup of all values, on the node's disk or as a download.",
    footer = {
      "  nova-kms node backup --dir node-1",
      "  nova-kms node backup --download kms.backup --node https://kms-1.example.org"
    })
final class BackupCommand extends NodeSubcommand {
  /** How often a transfer reports its progress. */
  static final long PROGRESS_BYTES = 16 << 20;

  @Option(
      names = "--download",
      paramLabel = "FILE",
      description =
          "Save the backup in this new file, or - for standard output. Needs --node, and no disk at the node.")
  private Path target;

  @Override
  ExitCode run(NodeAccess node) {
    boolean isPiped = Path.of("-").equals(target);
    if (isPiped && (output().isJson() || shell().prompt().isPresent())) {
      throw new ToolException(
          "--download - writes the backup to standard output. Redirect it, and leave out --json");
    }
    boolean isCaughtUp =
        node.call(AdminOperation.STATUS, Output.object()).path("vouching").asBoolean();
    output().progress("Making the backup.");
    if (target == null) {
      output().result(node.call(AdminOperation.BACKUP, Output.object()));
    } else if (isPiped) {
      pipe(node);
    } else {
      output().result(NewFile.save(target, file -> download(node, file)));
    }
    if (!isCaughtUp) {
      output()
          .progress(
              "The node has not caught up, so this backup may lack values. Keep the former one.");
    }
    return okIf(isCaughtUp);
  }

  private void pipe(NodeAccess node) {
    try {
      output()
          .progress("Downloaded " + download(node, shell().out()).path("records") + " records.");
    } catch (IOException e) {
      throw new IllegalStateException("a PrintStream does not throw", e);
    }
  }

  private ObjectNode download(NodeAccess node, OutputStream file) throws IOException {
    ObjectNode request = Output.object();
    long offset = 0;
    JsonNode chunk;
    do {
      chunk = node.call(AdminOperation.DOWNLOAD, request.put("offset", offset));
      byte[] bytes = Base64.getDecoder().decode(chunk.path("data").asText());
      file.write(bytes);
      offset += bytes.length;
      request.set("transfer", chunk.get("transfer"));
      if (offset % PROGRESS_BYTES == 0) {
        output().progress("Downloaded " + (offset >> 20) + " MiB.");
      }
    } while (!chunk.path("last").asBoolean());
    return Output.object()
        .put("file", target.toString())
        .put("records", chunk.path("records").asLong())
        .put("bytes", offset);
  }
}
