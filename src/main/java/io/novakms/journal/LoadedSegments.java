package io.novakms.journal;

import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskFile;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.List;

/**
 * What a former process left, once it is loaded. First everything is checked; then the last segment
 * is brought to an orderly end, and what is released goes; only then are records handed on. Where
 * something is damaged, nothing has changed.
 *
 * @param seal where the last segment has the seal behind which it has to say that the next one
 *     follows, before that is written to; 0 where it does, or there is none
 * @param records how many records were handed on
 * @param others the files of journals under other master secrets
 */
record LoadedSegments(SegmentHistory history, long seal, long records, List<String> others) {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");
  private static final int COPY_BYTES = 1 << 16;

  /**
   * Loads the journal in {@code files}, and passes its entries to {@code records}.
   *
   * @throws DamagedException where something is not as it was written
   * @throws IOException where the disk fails; what was handed on until then is authentic
   */
  static LoadedSegments load(SegmentFiles files, JournalReader records) throws IOException {
    SegmentHistory history = SegmentHistory.of(files);
    history.requireReadableBy(records);
    long seal = history.last() == 0 ? 0 : repair(files, history);
    tidy(files, history);
    return new LoadedSegments(history, seal, history.deliver(records), files.underOtherSecrets());
  }

  /**
   * Brings the last segment to an orderly end. What was read may be in memory only, where a former
   * process could not sync it, so all of it is written again before anything relies on it. A tail
   * goes only once the seal says whether it may have been acknowledged: a later start has to know.
   *
   * @return see {@link #seal}
   */
  private static long repair(SegmentFiles files, SegmentHistory history) throws IOException {
    SegmentEnd end = history.end();
    try (Segment segment = files.open(history.last())) {
      // Checking a long journal takes time, during which an operator may still be copying files.
      if (!new SegmentScan(segment).run(frame -> {}).equals(end)) {
        throw GuardedFile.overwritten(segment.name());
      }
      // A copy can be long, and was synced before it got its name.
      rewrite(segment.file(), segment.header().isCopy() ? end.offset() : 0, end.keptEnd());
      if (end.kind() == SegmentEnd.Kind.UNFINISHED) {
        segment.mark(end.isCut() ? FrameKind.CUT : FrameKind.CLOSED, end.offset());
      }
      if (!end.nextMustFollow()) {
        clear(segment.file(), end.offset() + Frame.MARK_BYTES, end.bytesEnd());
        segment.truncateBehindSeal(end.offset());
      }
      history.segments().put(history.last(), segment.file().size());
    }
    return end.nextMustFollow() ? 0 : end.offset();
  }

  private static void rewrite(DiskFile file, long from, long to) throws IOException {
    byte[] bytes = new byte[COPY_BYTES];
    int length;
    for (long at = from; at < to; at += length) {
      length = file.read(at, bytes, 0, (int) Math.min(bytes.length, to - at));
      file.write(at, bytes, 0, length);
    }
    file.sync();
  }

  private static void clear(DiskFile file, long from, long to) throws IOException {
    if (from < to) {
      byte[] zeros = new byte[COPY_BYTES];
      for (long at = from; at < to; at += zeros.length) {
        file.write(at, zeros, 0, (int) Math.min(zeros.length, to - at));
      }
      file.sync();
    }
  }

  /** Deletes what was released, what was never finished, and spare segments but the next. */
  private static void tidy(SegmentFiles files, SegmentHistory history) throws IOException {
    files.sync();
    files.deleteUnfinished();
    for (long number : history.numbers()) {
      if (number <= history.released() && history.lostBytes() > 0) {
        // A crash has interrupted the replacement of these files, or an operator has put them back.
        LOG.log(
            Level.WARNING,
            "set aside {0}, because the journal that replaced the damaged one is still there",
            files.setAside(number, history.latestMs()));
      } else if (number <= history.released() || number > history.last() + 1) {
        files.delete(number);
      }
    }
    files.sync();
  }
}
