package io.novakms.cluster;

import io.novakms.journal.Forgery;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Damages the journal of a real node, as a disk that rots does. */
final class FlippedBit {
  private FlippedBit() {}

  /**
   * Damages a value in the newest segment that has several, and returns that segment.
   *
   * @param data the node's data directory
   * @param valueBytes the length of the values to consider
   * @param valuesAfterIt counts from the end of the segment
   */
  static Path inValue(Path data, int valueBytes, int valuesAfterIt) throws IOException {
    List<Path> segments;
    try (Stream<Path> files = Files.list(data)) {
      segments =
          files
              .filter(file -> file.getFileName().toString().matches("journal-.*\\.segment"))
              .sorted()
              .toList();
    }
    for (int i = segments.size() - 1; i >= 0; i--) {
      List<Integer> values = Forgery.framesOver(valueBytes, Files.readAllBytes(segments.get(i)));
      if (values.size() > valuesAfterIt) {
        flip(segments.get(i), values.get(values.size() - 1 - valuesAfterIt) + valueBytes / 2L);
        return segments.get(i);
      }
    }
    throw new AssertionError("no segment has enough values: " + segments);
  }

  private static void flip(Path segment, long offset) throws IOException {
    try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
      file.seek(offset);
      int original = file.read();
      file.seek(offset);
      file.write(original ^ 1);
    }
  }
}
