package io.novakms.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** A simulated file: what processes read, what is on the disk, and the changes between the two. */
final class Inode {
  static final int SECTOR_BYTES = 512;
  private static final int PIECE_BYTES = 64;

  final FileContent seen;
  final FileContent durable;

  /** The name under which it was last opened, or to which it was renamed. */
  String name;

  /** Each change asks, for each of its parts, whether that part reaches the disk. */
  private final List<BiConsumer<BooleanSupplier, Boolean>> unsynced = new ArrayList<>();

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
    unsynced.add((isKept, tears) -> writeSectors(position, bytes, isKept, tears));
  }

  /** Writes some of the unsynced changes to the disk. The others never reach it. */
  void settle(BooleanSupplier isKept) {
    settle(isKept, true);
  }

  /** As above. Unless it {@code tears} sectors, each is written completely or not at all. */
  void settle(BooleanSupplier isKept, boolean tears) {
    unsynced.forEach(change -> change.accept(isKept, tears));
    unsynced.clear();
  }

  private void later(Runnable change) {
    unsynced.add(
        (isKept, _) -> {
          if (isKept.getAsBoolean()) {
            change.run();
          }
        });
  }

  private void writeSectors(long position, byte[] bytes, BooleanSupplier isKept, boolean tears) {
    int from = 0;
    while (from < bytes.length) {
      long at = position + from;
      int unit = tears ? PIECE_BYTES : SECTOR_BYTES;
      int piece = tears && at % 7 == 0 ? 8 : unit - (int) (at % unit);
      if (isKept.getAsBoolean()) {
        durable.write(at, bytes, from, Math.min(piece, bytes.length - from));
      }
      from += piece;
    }
  }
}
