package io.novakms.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A simulated file: what processes read, what is on the disk, and the changes between the two. */
final class Inode {
  private static final int SECTOR_BYTES = 64;

  final FileContent seen;
  final FileContent durable;

  /** The name under which it was last opened, or to which it was renamed. */
  String name;

  /** Each change asks, for each of its parts, whether that part reaches the disk. */
  private final List<Consumer<BooleanSupplier>> unsynced = new ArrayList<>();

  Inode(FileContent content) {
    seen = content.copy();
    durable = content.copy();
  }

  void resize(long bytes) {
    seen.resize(bytes);
    later(() -> durable.resize(bytes));
  }

  void write(long position, byte[] bytes) {
    long end = position + bytes.length;
    if (end > seen.length()) {
      later(() -> durable.resize(Math.max(end, durable.length())));
    }
    seen.write(position, bytes, 0, bytes.length);
    unsynced.add(isKept -> writeSectors(position, bytes, isKept));
  }

  /** Writes some of the unsynced changes to the disk. The others never reach it. */
  void settle(BooleanSupplier isKept) {
    unsynced.forEach(change -> change.accept(isKept));
    unsynced.clear();
  }

  private void later(Runnable change) {
    unsynced.add(
        isKept -> {
          if (isKept.getAsBoolean()) {
            change.run();
          }
        });
  }

  private void writeSectors(long position, byte[] bytes, BooleanSupplier isKept) {
    int from = 0;
    while (from < bytes.length) {
      long at = position + from;
      // Even a sector is sometimes torn.
      int piece = at % 7 == 0 ? 8 : SECTOR_BYTES - (int) (at % SECTOR_BYTES);
      if (isKept.getAsBoolean()) {
        durable.write(at, bytes, from, Math.min(piece, bytes.length - from));
      }
      from += piece;
    }
  }
}
