package io.novakms.cli.audit;

import io.novakms.config.TypedPath;
import io.novakms.disk.Presence;
import io.novakms.tool.SettingsFile;
import io.novakms.tool.ToolException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The inputs that the arguments name. All regular files are opened before any is read, because a
 * running node renames its files when it rotates them.
 */
final class LogFiles implements Closeable {
  private static final String NODE_SETTINGS = "node.env";

  /** The search for a file's first event, which only decides the order, ends after these lines. */
  private static final int MAX_LINES_PEEKED = 100_000;

  private final InputStream standardInput;
  private final List<Input> inputs = new ArrayList<>();
  private final List<LatestEvent> noted = new ArrayList<>();

  /** Reads one input. */
  interface Reading {
    void read(String name, InputStream content) throws IOException;
  }

  /** A file, with its first event. A pipe has no channel, and can't be read ahead. */
  private static final class Input implements LogReader.Listener {
    private final Path path;
    private FileChannel channel;
    private Instant firstTime = Instant.MIN;
    private long firstSeq;

    Input(Path path) {
      this.path = path;
    }

    @Override
    public void event(Event event) {
      firstTime = event.time();
      firstSeq = event.seq();
    }
  }

  LogFiles(InputStream standardInput) {
    this.standardInput = standardInput;
  }

  /**
   * Reads files, directories and {@code -}, in the order of their first events.
   *
   * @throws ToolException if one can't be read
   */
  void readAll(List<Path> arguments, Reading reading) {
    arguments.stream().flatMap(this::filesOf).distinct().map(Input::new).forEach(inputs::add);
    forEachInput(LogFiles::open);
    forEachInput(LogFiles::peek);
    inputs.sort(
        Comparator.comparing((Input input) -> input.firstTime)
            .thenComparingLong(input -> input.firstSeq));
    forEachInput(input -> read(input, reading));
  }

  /** Returns what the nodes' directories said about their latest events, before they were read. */
  List<LatestEvent> noted() {
    return noted;
  }

  @Override
  public void close() {
    forEachInput(
        input -> {
          if (input.channel != null) {
            input.channel.close();
          }
        });
  }

  private static void open(Input input) throws IOException {
    if (!isStandardInput(input.path) && Files.isRegularFile(input.path)) {
      input.channel = FileChannel.open(input.path);
    }
  }

  private static void peek(Input input) throws IOException {
    if (input.channel != null) {
      LogReader reader = new LogReader(Channels.newInputStream(input.channel), input);
      int lines = 0;
      while (input.firstSeq == 0 && lines < MAX_LINES_PEEKED && reader.advance()) {
        lines++;
      }
      input.channel.position(0);
    }
  }

  private void read(Input input, Reading reading) throws IOException {
    String name = input.path.toString();
    if (input.channel != null) {
      reading.read(name, Channels.newInputStream(input.channel));
    } else if (isStandardInput(input.path)) {
      reading.read("standard input", standardInput);
    } else {
      try (InputStream pipe = Files.newInputStream(input.path)) {
        reading.read(name, pipe);
      }
    }
  }

  private interface Step {
    void apply(Input input) throws IOException;
  }

  private void forEachInput(Step step) {
    for (Input input : inputs) {
      try {
        step.apply(input);
      } catch (IOException e) {
        throw unreadable(input.path, e);
      }
    }
  }

  private static boolean isStandardInput(Path path) {
    return path.toString().equals("-");
  }

  private Stream<Path> filesOf(Path argument) {
    if (isStandardInput(argument) || !Files.isDirectory(argument)) {
      return Stream.of(argument);
    }
    Path settings = argument.resolve(NODE_SETTINGS);
    if (Files.notExists(settings)) {
      return list(argument, "");
    }
    Map<String, String> values = SettingsFile.read(settings);
    String typed = values.getOrDefault("AUDIT_LOG", "");
    try {
      Path log = argument.resolve(TypedPath.parse(typed.isBlank() ? "audit/audit.log" : typed));
      if (typed.isBlank() && !Files.isDirectory(log.getParent())) {
        throw new ToolException(
            settings
                + " does not set AUDIT_LOG, so this node has no audit files. Pass the log of its"
                + " server instead. See docs/reference/audit.md#where-the-log-goes");
      }
      String keys = values.getOrDefault("KMS_KEYSTORE_FILE", "");
      Path keystore = argument.resolve(TypedPath.parse(keys.isBlank() ? "nova-kms.p12" : keys));
      LatestEvent.ofNote(keystore, log).ifPresent(noted::add);
      return list(log.getParent(), log.getFileName().toString());
    } catch (IllegalArgumentException e) {
      throw new ToolException(
          "AUDIT_LOG or KMS_KEYSTORE_FILE in " + settings + " is invalid: " + e.getMessage());
    }
  }

  private static Stream<Path> list(Path directory, String namePrefix) {
    try (Stream<Path> entries = Files.list(directory)) {
      List<Path> files =
          entries
              .filter(Presence::mayBeFile)
              .filter(file -> file.getFileName().toString().startsWith(namePrefix))
              .filter(file -> !file.toString().endsWith(".lck"))
              .sorted()
              .toList();
      if (files.isEmpty()) {
        throw new ToolException(directory + " has no audit files. Has the node been started?");
      }
      return files.stream();
    } catch (IOException e) {
      throw unreadable(directory, e);
    }
  }

  private static ToolException unreadable(Path path, IOException cause) {
    if (cause instanceof LineReader.UnreadableFormatException) {
      return new ToolException(path + " " + cause.getMessage());
    }
    if (cause instanceof AccessDeniedException) {
      return new ToolException(path + " is private. Run this command as the node's user");
    }
    return new ToolException(
        path + (Files.notExists(path) ? " does not exist" : " is not a readable, intact file"));
  }
}
