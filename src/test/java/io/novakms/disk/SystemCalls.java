package io.novakms.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Records the writes and syncs that really reach the operating system, with Flight Recorder. */
public final class SystemCalls {
  private static final String SYNC = "jdk.FileForce";

  private SystemCalls() {}

  /** Something that writes files. */
  @FunctionalInterface
  public interface Action {
    /** Writes them. */
    void run() throws IOException;
  }

  /** Returns "write" or "sync" for each call on a file in {@code directory} during an action. */
  public static List<String> during(Path directory, Action action) throws IOException {
    Path events = Files.createTempFile(directory, "calls", ".jfr");
    try (Recording recording = new Recording()) {
      recording.enable(SYNC).withoutThreshold();
      recording.enable("jdk.FileWrite").withoutThreshold();
      recording.start();
      action.run();
      recording.stop();
      recording.dump(events);
    }
    return RecordingFile.readAllEvents(events).stream()
        .filter(event -> event.hasField("path") && event.getString("path") != null)
        .filter(event -> Path.of(event.getString("path")).startsWith(directory))
        .sorted(Comparator.comparing(RecordedEvent::getStartTime))
        .map(event -> event.getEventType().getName().equals(SYNC) ? "sync" : "write")
        .toList();
  }
}
