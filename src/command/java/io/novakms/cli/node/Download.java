package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.caller.CallException;
import io.novakms.cli.CommandException;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import io.novakms.journal.BackupNames;
import io.novakms.tool.ProcessOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One download of a backup. Its first chunk names the file, and says whether it is complete. */
final class Download {
  /** How often a transfer reports its progress. */
  static final long PROGRESS_BYTES = 16 << 20;

  private final NodeAccess node;
  private final Output output;
  private final ObjectNode request = Output.object().put("confirms", true);
  private JsonNode chunk;
  private byte[] bytes;
  private long offset;

  /** Asks {@code node} for the first chunk. */
  Download(NodeAccess node, Output output) {
    this.node = node;
    this.output = output;
    fetch();
    request.set("transfer", chunk.get("transfer"));
  }

  /** Returns the name that the node has chosen for the file. */
  String name() {
    String name = chunk.path("file").asString("");
    if (!BackupNames.isGenerated(name)) {
      throw CommandException.refused("The node gave the backup an invalid name");
    }
    return name;
  }

  /** Returns the digits that the names of this cluster's backups may end with. */
  List<String> generations() {
    return Json.texts(chunk.path("generations"));
  }

  /** Writes all chunks to {@code file}, and returns this download. */
  Download writeTo(OutputStream file) throws IOException {
    while (!isAtLastChunk()) {
      file.write(bytes);
      next();
    }
    file.write(bytes);
    return this;
  }

  /** Writes all chunks to standard output, and returns whether they have arrived. */
  boolean pipeTo(PrintStream out) {
    while (!isAtLastChunk()) {
      out.writeBytes(bytes);
      if (ProcessOutput.isCutOff(out)) {
        return false;
      }
      next();
    }
    return ProcessOutput.deliver(out, bytes);
  }

  /** Returns the result, in the form of a backup on the node's disk. */
  ObjectNode result(Path file) {
    ObjectNode result =
        Output.object()
            .put("file", file.toString())
            .put("records", chunk.path("records").asLong(0))
            .put("bytes", length());
    if (chunk.has("complete")) {
      result.set("complete", chunk.get("complete"));
      result.set("missing", chunk.get("missing"));
    }
    return result;
  }

  /** Tells the node that the file is saved, so that it renews its metric. */
  void confirm() {
    if (!chunk.path("complete").asBoolean(false)) {
      return;
    }
    try {
      node.call(AdminOperation.DOWNLOAD, request.put("offset", length()).put("saved", true));
    } catch (CallException | CommandException e) {
      output.progress(
          "Warning: the backup is saved, but the node's metric does not show it: "
              + e.getMessage());
    }
  }

  private boolean isAtLastChunk() {
    return chunk.path("last").asBoolean(false);
  }

  private long length() {
    return offset + bytes.length;
  }

  private void next() {
    offset = length();
    if (offset % PROGRESS_BYTES == 0) {
      output.progress("Downloaded " + (offset >> 20) + " MiB.");
    }
    fetch();
  }

  private void fetch() {
    chunk = node.call(AdminOperation.DOWNLOAD, request.put("offset", offset));
    bytes = Base64.getDecoder().decode(chunk.path("data").asString(""));
  }
}
