package io.novakms.simulation;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The lines that connect machines to the other regions. A line has a bandwidth and a queue in each
 * direction. A message crosses its sender's line and then its receiver's, in segments, so that
 * concurrent messages share the bandwidth as TCP connections do.
 */
final class Lines {
  private static final int SEGMENT_BYTES = 16_384;

  /** Approximates the headers of IP, TCP and TLS, and the acknowledgements. */
  private static final double OVERHEAD = 1.06;

  private final Timeline timeline;
  private final Process world;
  private final Map<String, Line> outbound = new HashMap<>();
  private final Map<String, Line> inbound = new HashMap<>();
  private final Map<String, Long> received = new HashMap<>();

  /** Receives the segments of one message. */
  interface Receiver {
    /** Returns whether the connection has ended, so that no further segment is sent. */
    boolean isClosed();

    void segment(int bytes, boolean isLast);
  }

  private final class Line {
    private final double megabits;
    private long freeAt;

    Line(double megabits) {
      this.megabits = megabits;
    }

    /** Queues a segment, and returns the nanoseconds until it has crossed the line. */
    long queue(long bytes) {
      freeAt = Math.max(freeAt, timeline.now()) + (long) (bytes * 8_000 / megabits);
      return freeAt - timeline.now();
    }
  }

  Lines(Timeline timeline, Process world) {
    this.timeline = timeline;
    this.world = world;
  }

  /** Limits the line of {@code machine} to so many megabits a second in each direction. */
  void limit(String machine, double megabits) {
    outbound.put(machine, new Line(megabits));
    inbound.put(machine, new Line(megabits));
  }

  void removeLimit(String machine) {
    outbound.remove(machine);
    inbound.remove(machine);
  }

  /** Returns the bytes that have crossed the lines, including those of abandoned messages. */
  long bytes() {
    return received.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the part of {@link #bytes} that went to {@code machine}. */
  long bytesTo(String machine) {
    return received.getOrDefault(machine, 0L);
  }

  /** Carries a message. Without a limit, the receiver gets all of it before this returns. */
  void carry(Network.Link link, int bytes, Receiver receiver) {
    List<Line> crossed =
        Stream.of(outbound.get(link.from()), inbound.get(link.to()))
            .filter(Objects::nonNull)
            .toList();
    int segment = crossed.isEmpty() ? bytes : Math.min(bytes, SEGMENT_BYTES);
    long onWire = Math.round(segment * OVERHEAD);
    received.merge(link.to(), onWire, Long::sum);
    if (crossed.isEmpty()) {
      receiver.segment(bytes, true);
      return;
    }
    long nanos = crossed.stream().mapToLong(line -> line.queue(onWire)).max().orElseThrow();
    timeline.after(
        Duration.ofNanos(nanos),
        world,
        () -> {
          receiver.segment(segment, segment == bytes);
          if (segment < bytes && !receiver.isClosed()) {
            carry(link, bytes - segment, receiver);
          }
        });
  }
}
