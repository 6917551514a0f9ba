package io.novakms.node;

import io.novakms.disk.DiskState;
import io.novakms.disk.DiskStatus;
import java.util.Optional;

/** Finds what needs attention at a node's disk. */
final class DiskFindings {
  private static final String MANUAL = " See 'The journal's disk' in docs/guide/operate.md.";

  private static final Finding REPLACED =
      Finding.warning(
          "disk_damaged",
          "The node found its journal damaged at a start, and has replaced it.",
          "The disk may damage files again.",
          "Check the disk. Delete the files former-* in KMS_DATA_DIR once no app is missing a"
              + " value. See 'A damaged journal' in docs/guide/recover.md.");

  private DiskFindings() {}

  /** Returns the finding for a state that the journal does not report itself. */
  static Optional<Finding> of(JournalSnapshot journal) {
    String cause = journal.disk().cause().map(text -> ": " + text).orElse("") + ".";
    return switch (journal.disk().state()) {
      case STALLED ->
          Optional.of(
              Finding.critical(
                  "disk_stalled",
                  "The disk does not respond" + cause,
                  journal.state() == JournalSnapshot.State.OFF
                      ? "The node can't store a new master secret."
                      : "The node refuses writes, and does not count in their majority.",
                  "Repair the volume, and the node continues by itself. Do not restart it, because"
                      + " its memory may be the only good copy."
                      + MANUAL));
      case SLOW ->
          Optional.of(
              Finding.warning(
                  "disk_slow",
                  "The disk is slow" + cause,
                  "Each write at the node waits that long, and may time out.",
                  "Find out what else uses the volume, or move the node to a faster one."
                      + MANUAL));
      case DAMAGED ->
          // The reason of a node that could not read its journal has the diagnosis and the step.
          Finding.warning(
                  "disk_damaged",
                  "A file of the journal is damaged" + cause,
                  "The node needs a new journal, and takes no writes while it writes one.",
                  "Do not restart the node: it writes one from its memory once there is space for a"
                      + " copy of its data. Check the disk, and replace it if this happens again."
                      + MANUAL)
              .onlyIf(journal.state() != JournalSnapshot.State.NOT_OPEN);
      case WORKING -> REPLACED.onlyIf(journal.damagedFiles() > 0);
      case FULL, FAILED -> Optional.empty();
    };
  }

  /** Returns a sentence with the file and the system's error, after a space; or else nothing. */
  static String failure(DiskStatus disk) {
    return disk.cause()
        .filter(any -> disk.state() == DiskState.FULL || disk.state() == DiskState.FAILED)
        .map(cause -> " " + NodeFindings.sentence(cause))
        .orElse("");
  }
}
