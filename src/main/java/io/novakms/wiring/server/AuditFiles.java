package io.novakms.wiring.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.audit.AuditOutput.Position;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The files of {@code AUDIT_LOG}. The newest events are in the one that ends in {@code .0}.
 *
 * @param base their absolute path without the number
 */
record AuditFiles(Path base) {
  static final int COUNT = 10;

  /** Holds many of the longest events. */
  private static final int TAIL_BYTES = 1 << 16;

  Path directory() {
    return base.getParent();
  }

  Path newest() {
    return withSuffix(".0");
  }

  Path withSuffix(String suffix) {
    return base.resolveSibling(base.getFileName() + suffix);
  }

  /** Returns the files that exist, the newest first. */
  List<Path> existing() {
    return IntStream.range(0, COUNT)
        .mapToObj(number -> withSuffix("." + number))
        .filter(Files::isRegularFile)
        .toList();
  }

  /** Returns whether a crash or a full disk has left the newest file in the middle of a line. */
  boolean endsWithinLine() throws IOException {
    String last = tail(newest(), 1);
    return !last.isEmpty() && !last.equals("\n");
  }

  /** Returns the last intact event that has a run. Releases before 1.8.0 wrote none. */
  Optional<Position> lastEvent() throws IOException {
    for (Path file : existing()) {
      String[] lines = tail(file, TAIL_BYTES).split("\n");
      for (int i = lines.length - 1; i >= 0; i--) {
        Optional<Position> event = position(lines[i]);
        if (event.isPresent()) {
          return event;
        }
      }
    }
    return Optional.empty();
  }

  private static Optional<Position> position(String line) {
    try {
      JsonNode event = StrictJson.value(line);
      return Optional.of(new Position(event.path("run").asText(), event.path("seq").longValue()))
          .filter(last -> last.run().matches("[0-9a-f]{1,64}") && last.seq() > 0);
    } catch (KmsException e) {
      return Optional.empty();
    }
  }

  private static String tail(Path file, int maxBytes) throws IOException {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      long length = in.length();
      byte[] bytes = new byte[(int) Math.min(length, maxBytes)];
      in.seek(length - bytes.length);
      in.readFully(bytes);
      return new String(bytes, US_ASCII);
    }
  }
}
