package io.novakms.cli.audit;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Reads one input into a {@link Coverage}, and notes what it had to skip. */
final class FileScan implements LogReader.Listener {
  private static final int MAX_DOUBTFUL_CHARS = 4 << 20;

  private final String name;
  private final Coverage coverage;
  private final Consumer<Event> newEvents;
  private final Set<String> plainRuns = new HashSet<>();
  private final List<Doubtful> doubtful = new ArrayList<>();
  private final Skipped torn = new Skipped();
  private final Skipped misplaced = new Skipped();
  private long doubtfulChars;
  private boolean hasLines;
  private boolean hasEvents;
  private boolean hasRuns;

  private record Doubtful(String text, long line) {}

  private static final class Skipped {
    private long count;
    private long firstLine = Long.MAX_VALUE;

    void add(long line) {
      count++;
      firstLine = Math.min(firstLine, line);
    }

    @Override
    public String toString() {
      return "skipped line " + firstLine + (count > 1 ? " and " + (count - 1) + " more" : "");
    }
  }

  FileScan(String name, Coverage coverage, Consumer<Event> newEvents) {
    this.name = name;
    this.coverage = coverage;
    this.newEvents = newEvents;
  }

  FileScan read(InputStream content) throws IOException {
    LogReader reader = new LogReader(content, this);
    while (reader.advance()) {
      hasLines = true;
    }
    for (Doubtful held : doubtful) {
      if (!settle(Event.parse(held.text()).orElseThrow())) {
        misplaced.add(held.line());
      }
    }
    doubtful.clear();
    coverage.endFile();
    return this;
  }

  /**
   * Reports what was skipped, once all inputs are read. If events have runs, their numbers show any
   * loss, so a torn line or a file without events is only a remark.
   */
  void report(Consumer<String> remark, Consumer<String> problem) {
    if (misplaced.count > 0) {
      String why = "damaged, reformatted, in an unknown format, or within another message";
      problem.accept(
          name + ": " + misplaced + ": " + why + ". See docs/reference/audit.md#other-logs");
    }
    if (torn.count > 0) {
      boolean isJudgedByRuns = hasRuns || !hasEvents && !coverage.hasFormerEvents();
      (isJudgedByRuns ? remark : problem).accept(name + ": " + torn + ": cut off");
    }
    if (hasLines && !hasEvents) {
      (coverage.hasFormerEvents() ? problem : remark).accept(name + ": it has no audit events");
    }
  }

  @Override
  public void event(Event event) {
    hasEvents = true;
    hasRuns |= event.run().isPresent();
    if (coverage.add(event, name)) {
      newEvents.accept(event);
    }
  }

  @Override
  public void plain(Event event) {
    event.run().ifPresent(plainRuns::add);
    event(event);
  }

  @Override
  public void doubtful(Event event, long line) {
    if (settle(event)) {
      return;
    }
    if (doubtfulChars < MAX_DOUBTFUL_CHARS) {
      doubtfulChars += event.text().length();
      doubtful.add(new Doubtful(event.text(), line));
    } else {
      misplaced.add(line);
    }
  }

  @Override
  public void torn(long line) {
    torn.add(line);
  }

  @Override
  public void misplaced(long line) {
    misplaced.add(line);
  }

  /**
   * Decides on a doubtful event of a merged stream, if that is possible yet. It is genuine if its
   * run also has plain lines elsewhere in the stream, because an app does not know a run's id.
   */
  private boolean settle(Event event) {
    if (event.run().filter(plainRuns::contains).isPresent()) {
      event(event);
      return true;
    }
    return coverage.contains(event);
  }
}
