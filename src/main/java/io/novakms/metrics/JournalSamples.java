package io.novakms.metrics;

import io.novakms.disk.DiskState;
import io.novakms.journal.JournalStatus;
import io.novakms.node.JournalSnapshot;
import io.novakms.node.JournalSnapshot.State;
import java.util.function.ToDoubleFunction;

/** The node's journal: whether it takes records, how long it is, and what waits to be written. */
final class JournalSamples {
  private JournalSamples() {}

  static void add(JournalSnapshot now, Samples samples) {
    samples
        .states(
            "disk_state",
            "1 for the state that the node's disk is in, else 0",
            DiskState.values(),
            now.disk().state())
        .states(
            "journal_state",
            "1 for the state that the journal is in, else 0",
            State.values(),
            now.state())
        .gauge(
            "journal_bytes",
            "Size of the journal's files in bytes",
            value(now, JournalStatus::bytes))
        .gauge("journal_segments", "Its files", value(now, JournalStatus::segments))
        .gauge(
            "journal_queued_records",
            "Records that are waiting to be written to the journal",
            value(now, JournalStatus::queuedRecords))
        .gauge(
            "journal_queued_bytes",
            "Bytes that are waiting to be written to the journal",
            value(now, JournalStatus::queuedBytes))
        .gauge(
            "journal_sync_timestamp_seconds",
            "When the journal was last synced to disk, in Unix seconds; NaN if nothing"
                + " was written since it was opened",
            Meters.seconds(now.journal().flatMap(JournalStatus::lastSync)))
        .gauge(
            "journal_written_records",
            "Records written since the journal was opened, including those copied by compaction",
            value(now, JournalStatus::writtenRecords))
        .gauge(
            "journal_syncs",
            "Disk syncs since the journal was opened",
            value(now, JournalStatus::syncs))
        .gauge(
            "journal_loaded_records",
            "Records that were read when the journal was opened",
            value(now, JournalStatus::loadedRecords))
        .gauge(
            "journal_torn_bytes",
            "Bytes of an unfinished write that were cut off when the journal was opened",
            value(now, JournalStatus::tornBytes))
        .gauge(
            "journal_damaged_files",
            "Files of damaged journals that the node has set aside, and that still exist",
            now.damagedFiles());
  }

  /** No number where it is not open. */
  private static double value(JournalSnapshot now, ToDoubleFunction<JournalStatus> of) {
    return now.journal().map(of::applyAsDouble).orElse(Double.NaN);
  }
}
