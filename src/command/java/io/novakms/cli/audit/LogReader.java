package io.novakms.cli.audit;

import io.novakms.audit.AuditLog;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Finds the events in one file or stream, in constant memory.
 *
 * <p>Other messages can quote text that an app chose. Everything before an event on its line must
 * therefore be a known prefix, and a line that may continue another message is neither unwrapped
 * nor trusted.
 */
final class LogReader {
  /** Part of an event that an unknown collector has escaped, or a tool has reformatted. */
  private static final Pattern TRACE = Pattern.compile("\"seq\\\\*\": ?\\d");

  private static final Pattern CLOSED = Pattern.compile("}[\\s,\\]]{0,9}$");

  /** Receives what the reader finds, with the number of its line. */
  interface Listener {
    void event(Event event);

    /** An event without a prefix, as in the files of {@code AUDIT_LOG}. */
    default void plain(Event event) {
      event(event);
    }

    /** An event without a prefix that follows another message, and so may be a part of it. */
    default void doubtful(Event event, long line) {}

    /** An event that a crash or a full disk has cut off. */
    default void torn(long line) {}

    /** Something like an event, but garbled, in an unknown format, or in another message. */
    default void misplaced(long line) {}
  }

  private final LineReader lines;
  private final Listener listener;
  private final CollectorFormats collectors = new CollectorFormats(line -> accept(line, true));
  private String openHeader = "";
  private long lineNumber;
  private boolean hasPrefixes;
  private boolean isInMessage;

  LogReader(InputStream file, Listener listener) throws IOException {
    this.lines = new LineReader(file);
    this.listener = listener;
  }

  /** Reads one line, and returns false at the end of the file. */
  boolean advance() throws IOException {
    String line = lines.readLine();
    if (line == null) {
      collectors.finish();
      return false;
    }
    lineNumber++;
    if (isInMessage || !collectors.accept(line)) {
      accept(line, false);
    }
    return true;
  }

  private void accept(String line, boolean wasWrapped) {
    int start = startOfEvent(line);
    String before = LinePrefixes.withoutColors(start < 0 ? line : line.substring(0, start));
    String prefix = openHeader + before;
    // Payara's own format puts a message on the line after its header.
    openHeader = start < 0 && before.stripTrailing().endsWith("] [[") ? before.stripTrailing() : "";
    if (start >= 0 && !prefix.isEmpty() && LinePrefixes.announcesEvent(prefix)) {
      hasPrefixes = true;
      isInMessage = false;
      parse(line.substring(start)).ifPresent(listener::event);
    } else if (start >= 0 && prefix.isEmpty() && !wasWrapped) {
      acceptPlain(line.substring(start));
    } else if (start >= 0 && !hasPrefixes && LinePrefixes.isOnlyCollector(prefix)) {
      parse(line.substring(start)).ifPresent(listener::event);
    } else {
      boolean isMessage = LinePrefixes.beginsMessage(before);
      hasPrefixes |= isMessage;
      isInMessage |= isMessage && !wasWrapped;
      if (start >= 0 || !isMessage && !isInMessage && TRACE.matcher(line).find()) {
        listener.misplaced(lineNumber);
      }
    }
  }

  /**
   * Returns where an event begins, or -1. A shipper may have reordered its fields, but a server
   * does not, so in a server's log such text can only be a quotation.
   */
  private int startOfEvent(String line) {
    int start = line.indexOf(AuditLog.EVENT_START);
    int brace = line.indexOf('{');
    boolean isReordered =
        start < 0
            && brace >= 0
            && !hasPrefixes
            && TRACE.matcher(line).find()
            && LinePrefixes.isOnlyCollector(line.substring(0, brace))
            && Event.parse(line.substring(brace)).isPresent();
    return isReordered ? brace : start;
  }

  private void acceptPlain(String line) {
    // If a file with a torn end was joined to another, the next event follows on the same line.
    int next = line.lastIndexOf(AuditLog.EVENT_START);
    boolean isJoined = next > 0 && !line.substring(0, next).contains("] ");
    if (isJoined) {
      acceptWhole(line.substring(0, next));
    }
    acceptWhole(isJoined ? line.substring(next) : line);
  }

  private void acceptWhole(String text) {
    parse(text)
        .ifPresent(
            event -> {
              if (isInMessage || hasPrefixes && event.run().isEmpty()) {
                listener.doubtful(event, lineNumber);
              } else {
                listener.plain(event);
              }
            });
  }

  private Optional<Event> parse(String text) {
    Optional<Event> event = Event.parse(text);
    if (event.isEmpty() && CLOSED.matcher(text).find()) {
      listener.misplaced(lineNumber);
    } else if (event.isEmpty()) {
      listener.torn(lineNumber);
    }
    return event;
  }
}
