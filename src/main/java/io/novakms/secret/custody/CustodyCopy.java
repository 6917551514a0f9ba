package io.novakms.secret.custody;

import io.novakms.attestation.OriginRecord;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.FileLane;
import io.novakms.disk.SmallFile;
import io.novakms.handover.OriginRecords;
import io.novakms.model.SecretHash;
import io.novakms.secret.SecretListener;
import io.novakms.secret.VerifiedSecret;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;

/**
 * Keeps the custody file on the node's disk, so that it outlives the node without an operator who
 * fetches it in time: one file for each master secret, the latest that this node made of it. The
 * file is public. A disk that fails is told in the log, once, and the next tick tries again.
 *
 * <p>Not thread-safe: for the tick alone.
 */
public final class CustodyCopy implements SecretListener {
  private static final System.Logger LOG = LogContext.logger("io.novakms.secret");
  private static final int NAMED_DIGITS = 16;

  private final Custody custody;
  private final OriginRecords origins;
  private final FileLane lane;

  // Used only by the lane.
  private CustodyFile kept;
  private List<OriginRecord> keptRecords = List.of();
  private boolean isReported;

  /** Copies the file of {@code custody} on {@code lane}, and tells it everything. */
  public CustodyCopy(Custody custody, OriginRecords origins, FileLane lane) {
    this.origins = origins;
    this.custody = custody;
    this.lane = lane;
  }

  @Override
  public void verified(VerifiedSecret secret) {
    custody.verified(secret);
    List<OriginRecord> records = origins.from(secret.hash());
    custody.file().ifPresent(file -> lane.update(FileLane.Order.ANY, () -> keep(file, records)));
  }

  @Override
  public String missing(SecretHash onChain) {
    return custody.missing(onChain);
  }

  /** The name of the file of the secret with {@code hash}. */
  static String name(SecretHash hash) {
    return "custody-" + hash.hex().substring(0, NAMED_DIGITS) + ".json";
  }

  private void keep(CustodyFile file, List<OriginRecord> records) {
    if (file == kept && records.equals(keptRecords)) {
      return;
    }
    String name = name(file.cluster().secretHash());
    try {
      new SmallFile(lane.directory(), name).write(CustodyOrigins.copyOf(file, records));
      keptRecords = records;
      kept = file;
      isReported = false;
      LOG.log(Level.INFO, "wrote custody file {0} to {1} in KMS_DATA_DIR", file.digest(), name);
    } catch (IOException e) {
      if (!isReported) {
        isReported = true;
        LOG.log(Level.WARNING, "the custody file can't be written to KMS_DATA_DIR", e);
      }
    }
  }
}
