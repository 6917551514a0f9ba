package io.novakms.wiring.server;

import io.novakms.audit.AuditOutput;
import io.novakms.diagnostics.LogContext;
import io.novakms.diagnostics.LogOutput;
import io.novakms.disk.DiskFault;
import io.novakms.model.Ticker;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Writes audit events to the files of {@code AUDIT_LOG}, and recovers from failures by opening them
 * again. Only the thread of its queue changes the mutable state.
 */
final class FileAuditOutput implements AuditOutput {
  private static final System.Logger LOG = LogContext.logger("io.novakms.node");

  /** The file and the free space are checked after this time or this much text. */
  private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

  private static final int CHECK_BYTES = 1 << 18;

  private final AuditFiles files;
  private final long totalBytes;
  private final Optional<JournalReserve> reserve;
  private final BoundedLogOutput queue;
  private final Ticker ticker;
  private AuditFileWriter writer;
  private long checkedAt;
  private long uncheckedBytes;
  private boolean isFailing;
  private volatile Optional<Instant> fullSince = Optional.empty();

  FileAuditOutput(
      AuditFiles files,
      long totalBytes,
      Optional<JournalReserve> reserve,
      BoundedLogOutput queue,
      Ticker ticker) {
    this.files = files;
    this.totalBytes = totalBytes;
    this.reserve = reserve;
    this.queue = queue;
    this.ticker = ticker;
  }

  @Override
  public boolean isOn() {
    return true;
  }

  @Override
  public BooleanSupplier append(List<String> lines) {
    String text = String.join("\n", lines) + "\n";
    return queue.enqueue(lines.size(), () -> write(text));
  }

  @Override
  public LogOutput.Status status() {
    return queue.status();
  }

  @Override
  public Optional<Instant> fullSince() {
    return fullSince;
  }

  /** Replication grows the journal without causing any event. */
  @Override
  public void maintain() {
    queue.enqueue(
        0,
        () -> {
          try {
            makeRoom();
          } catch (IOException e) {
            fail(e);
          }
          boolean isFull =
              files.isFull() || reserve.filter(JournalReserve::limitsFiles).isPresent();
          fullSince = isFull ? files.oldestTime() : Optional.empty();
          return !isFailing;
        });
  }

  @Override
  public void release() {
    BooleanSupplier close =
        () -> {
          closeWriter();
          return !isFailing;
        };
    queue.enqueue(0, close).getAsBoolean();
  }

  private boolean write(String text) {
    try {
      uncheckedBytes += text.length();
      if (writer == null
          || uncheckedBytes > CHECK_BYTES
          || ticker.nanos() - checkedAt > CHECK_NANOS) {
        prepare();
      }
      // Rotating before a write keeps the newest file from being empty, which would hide the loss
      // of the file before it.
      if (writer.size() > 0 && writer.size() + text.length() > totalBytes / AuditFiles.COUNT) {
        writer.rotate();
      }
      writer.write(text);
      if (isFailing) {
        isFailing = false;
        LOG.log(Level.INFO, "the audit file {0} is written again", files.newest());
      }
      return true;
    } catch (IOException e) {
      fail(e);
      return false;
    }
  }

  private void prepare() throws IOException {
    if (writer != null && !writer.isInPlace()) {
      closeWriter();
    }
    if (writer == null) {
      writer = new AuditFileWriter(files);
    }
    makeRoom();
    checkedAt = ticker.nanos();
    uncheckedBytes = 0;
  }

  private void makeRoom() throws IOException {
    if (reserve.isPresent()) {
      reserve.get().makeRoom();
    }
  }

  private void fail(IOException cause) {
    closeWriter();
    if (!isFailing) {
      isFailing = true;
      LOG.log(
          Level.WARNING,
          "audit events are lost, because {0} cannot be written: {1}. See"
              + " docs/reference/audit.md#if-the-log-cannot-be-written",
          files.newest(),
          DiskFault.reason(cause));
    }
  }

  private void closeWriter() {
    if (writer != null) {
      writer.close();
      writer = null;
    }
  }
}
