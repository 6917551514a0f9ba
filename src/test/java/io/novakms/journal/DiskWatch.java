package io.novakms.journal;

import io.novakms.disk.DiskFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Records the operations on a {@link SimulatedDisk}, and lets a test interfere with them. An
 * operation is a verb and a file's name, such as {@code sync note}. The directory's name is a dot.
 * Not thread-safe.
 */
final class DiskWatch {
  final Map<DiskFile, Inode> open = new LinkedHashMap<>();
  private final List<String> operations = new ArrayList<>();
  private String awaited = "";
  private Event event;

  /** Happens before an operation, which fails if this throws. */
  interface Event {
    void happen() throws IOException;
  }

  /** Runs {@code next} once, before the next operation that matches {@code pattern}. */
  void before(String pattern, Event next) {
    awaited = pattern;
    event = next;
  }

  /** Makes the next operation that matches {@code pattern} fail. */
  void fail(String pattern, IOException failure) {
    before(
        pattern,
        () -> {
          throw failure;
        });
  }

  /** Returns the operations since the last call that match {@code pattern}. */
  List<String> take(String pattern) {
    List<String> taken = operations.stream().filter(each -> each.matches(pattern)).toList();
    operations.clear();
    return taken;
  }

  List<String> openFiles() {
    return open.values().stream().map(inode -> inode.name).toList();
  }

  void note(String operation) throws IOException {
    operations.add(operation);
    if (!awaited.isEmpty() && operation.matches(awaited)) {
      awaited = "";
      event.happen();
    }
  }
}
