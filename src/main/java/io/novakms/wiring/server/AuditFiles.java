package io.novakms.wiring.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.novakms.audit.AuditOutput.Position;
import io.novakms.crypto.LenientJson;
import io.novakms.crypto.StrictJson;
import io.novakms.disk.Presence;
import io.novakms.model.KmsException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The files of {@code AUDIT_LOG}. The newest events are in the one that ends in {@code .0}.
 *
 * @param base their path without the number
 */
record AuditFiles(Path base) {
  static final int COUNT = 10;

  /** Holds many of the longest events. */
  private static final int TAIL_BYTES = 1 << 16;

  private static final int HEAD_BYTES = 1 << 12;
  private static final Pattern TIME = Pattern.compile("\"time\":\"([^\"]+)\"");

  Path directory() {
    return base.getParent();
  }

  Path newest() {
    return numbered(0);
  }

  Path numbered(int number) {
    return withSuffix("." + number);
  }

  Path withSuffix(String suffix) {
    return base.resolveSibling(base.getFileName() + suffix);
  }

  /** Returns the files that exist, the newest first. */
  List<Path> existing() {
    return IntStream.range(0, COUNT).mapToObj(this::numbered).filter(Presence::mayBeFile).toList();
  }

  /** Returns whether a crash or a full disk has left the newest file in the middle of a line. */
  boolean endsWithinLine() throws IOException {
    String last = tail(newest(), 1);
    return !last.isEmpty() && !last.equals("\n");
  }

  /** Returns the last intact event that has a run. Releases before 1.8.0 wrote none. */
  Optional<Position> lastEvent() {
    return Stream.concat(Stream.of(current()), existing().stream())
        .flatMap(file -> lastEventIn(file).stream())
        .findFirst();
  }

  /** Returns whether {@link #lastEvent} is in the file that was written last. */
  boolean hasEventInCurrentFile() {
    return lastEventIn(current()).isPresent();
  }

  /** Returns whether the next rotation deletes events. */
  boolean isFull() {
    return existing().stream().filter(file -> !file.equals(newest())).count() == COUNT - 1;
  }

  /** Returns the time of the first event in the oldest file, if that can be read. */
  Optional<Instant> oldestTime() {
    Path oldest = existing().stream().reduce(newest(), (newer, older) -> older);
    try (InputStream in = Files.newInputStream(oldest)) {
      Matcher time = TIME.matcher(new String(in.readNBytes(HEAD_BYTES), US_ASCII));
      return time.find() ? Optional.of(Instant.parse(time.group(1))) : Optional.empty();
    } catch (IOException | DateTimeParseException e) {
      return Optional.empty();
    }
  }

  /** WildFly's handler gives its newest file no number. */
  private Path current() {
    return base.toFile().lastModified() > newest().toFile().lastModified() ? base : newest();
  }

  private static Optional<Position> lastEventIn(Path file) {
    try {
      List<String> lines = List.of(tail(file, TAIL_BYTES).split("\n"));
      return lines.reversed().stream().flatMap(line -> position(line).stream()).findFirst();
    } catch (IOException e) {
      // A file that is missing or unreadable proves nothing.
      return Optional.empty();
    }
  }

  private static Optional<Position> position(String line) {
    try {
      JsonNode event = StrictJson.value(line);
      return Optional.of(
              new Position(event.path("run").asString(""), LenientJson.number(event.path("seq"))))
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
