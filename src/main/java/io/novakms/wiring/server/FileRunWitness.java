package io.novakms.wiring.server;

import io.novakms.audit.Predecessor;
import io.novakms.audit.RunWitness;
import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskFault;
import io.novakms.disk.DurableFiles;
import io.novakms.model.Wallet;
import io.novakms.tee.KeyOrigin;
import io.novakms.tee.Tee;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Keeps a node's {@link RunNote} up to date. After {@link #begin}, only the thread of its queue
 * touches the file and the mutable state.
 */
final class FileRunWitness implements RunWitness {
  private static final System.Logger LOG = LogContext.logger("io.novakms.node");

  private final Path file;
  private final Wallet wallet;
  private final boolean isNewWallet;
  private final Optional<Path> auditLog;
  private final String boot;
  private final BoundedLogOutput queue;
  private Optional<RunNote> atStart = Optional.empty();
  private RunNote note;
  private boolean isFailing;

  FileRunWitness(
      Path file,
      Wallet wallet,
      boolean isNewWallet,
      Optional<Path> auditLog,
      String boot,
      BoundedLogOutput queue) {
    this.file = file;
    this.wallet = wallet;
    this.isNewWallet = isNewWallet;
    this.auditLog = auditLog;
    this.boot = boot;
    this.queue = queue;
  }

  /** Returns the witness of a node. Only one with a key store needs, and has, a file. */
  static RunWitness of(KmsConfig config, Tee tee) {
    Optional<Path> auditLog = config.audit().file();
    if (tee.keyOrigin() == KeyOrigin.ENCLAVE) {
      // An enclave's wallet is new at each start, but files on its mount can show an earlier run.
      Predecessor earlier = fromFiles(auditLog);
      return run -> earlier.last().isEmpty() ? Predecessor.NONE : earlier;
    }
    if (tee.sealedSecrets().isEmpty()) {
      return run -> fromFiles(auditLog);
    }
    return new FileRunWitness(
        RunNote.beside(config.tee().keystore()),
        tee.wallet(),
        tee.keyOrigin() == KeyOrigin.NEW_KEY_STORE && config.tee().privateKey().isEmpty(),
        auditLog,
        RunNote.currentBoot(),
        new BoundedLogOutput("nova-kms-audit-note"));
  }

  @Override
  public Predecessor begin(String run) {
    atStart = RunNote.read(file);
    note = new RunNote(wallet.address(), run, 0, boot);
    // If this run can't replace the note, earlier runs may have been unable to as well.
    boolean isNoted = save(true);
    Optional<RunNote> former = isNewWallet ? Optional.of(RunNote.beforeFirstRun(wallet)) : atStart;
    return former
        .filter(found -> isNoted && found.wallet().equals(wallet.address()))
        .map(found -> found.judge(auditLog, boot))
        .orElseGet(() -> fromFiles(auditLog));
  }

  @Override
  public BooleanSupplier reached(long seq) {
    return queue.enqueue(1, () -> update(seq, false));
  }

  @Override
  public void stopped(long seq) {
    queue.enqueue(1, () -> update(seq, true)).getAsBoolean();
  }

  private static Predecessor fromFiles(Optional<Path> auditLog) {
    return Predecessor.notNoted(auditLog.map(AuditFiles::new).flatMap(AuditFiles::lastEvent));
  }

  private boolean update(long seq, boolean stops) {
    if (seq <= note.seq() && !stops && !isFailing) {
      return true;
    }
    String state = stops ? RunNote.STOPPED : note.state();
    note = new RunNote(note.wallet(), note.run(), Math.max(seq, note.seq()), state);
    return !hasSuccessor() && save(stops);
  }

  /** A request can outlast a redeployment, and must not hide the new run. */
  private boolean hasSuccessor() {
    Optional<RunNote> found = RunNote.read(file);
    return !found.equals(atStart) && found.filter(one -> !one.run().equals(note.run())).isPresent();
  }

  private boolean save(boolean syncs) {
    try {
      write(syncs);
      isFailing = false;
    } catch (IOException e) {
      // Without a note the next run proves nothing, while a stale one could mislead it.
      file.toFile().delete();
      if (!isFailing) {
        LOG.log(
            Level.WARNING,
            "{0} cannot be written: {1}. Until it can, a loss of audit events may go unnoticed. See"
                + " docs/reference/audit.md#is-the-log-complete",
            file,
            DiskFault.reason(e));
      }
      isFailing = true;
    }
    return !isFailing;
  }

  private void write(boolean syncs) throws IOException {
    try (FileChannel existing = FileChannel.open(file, StandardOpenOption.WRITE)) {
      Channels.newOutputStream(existing).write(note.bytes());
      if (syncs) {
        existing.force(false);
      }
    } catch (NoSuchFileException | AccessDeniedException e) {
      DurableFiles.replaceOnAnyVolume(file, note.bytes());
    }
  }
}
