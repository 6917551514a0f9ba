package io.novakms.cli.audit;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Subcommand;
import io.novakms.tool.ProcessOutput;
import io.novakms.tool.ToolException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code nova-kms audit}. */
@Command(
    name = "audit",
    description = {
      "Print the audit events in the nodes' log files, as one line of JSON each.",
      "Exits with 1 if events may be missing: a file has none, seq has a gap, or a node's events"
          + " since --since have been rotated away."
    },
    footer = "  nova-kms audit --app 2 --name nova-kms/secrets/db.password node-*.log")
public final class AuditCommand extends Subcommand {
  private static final Pattern ROTATED = Pattern.compile("(?s)(.*?)(?:\\.(\\d{1,9}))?(?:\\.gz)?$");
  private static final int MAX_PROBLEMS_SHOWN = 20;

  @Parameters(
      paramLabel = "FILE",
      arity = "1..*",
      description =
          "One node's log, or - for standard input. FILE.1 and FILE.2.gz are older parts.")
  private List<Path> files;

  @Mixin private EventFilter filter;

  private long problems;

  @Override
  protected ExitCode run() {
    filter.validate();
    logs()
        .forEach(
            (log, parts) -> {
              GapFinder gaps = new GapFinder(gap -> report(log, gap));
              parts.forEach(file -> read(file, gaps));
              gaps.finish();
            });
    if (problems > 0) {
      throw new CommandException(ExitCode.REFUSED, "Events may be missing. Problems: " + problems);
    }
    return ExitCode.OK;
  }

  /** Returns the files of each log, oldest first, without the lock that Payara keeps among them. */
  private Map<String, List<Path>> logs() {
    Map<String, List<Path>> logs = new TreeMap<>();
    files.stream()
        .distinct()
        .filter(file -> files.stream().noneMatch(log -> file.toString().equals(log + ".lck")))
        .sorted(Comparator.comparing(file -> -Integer.parseInt(namePart(file, "0$2"))))
        .forEach(
            file -> logs.computeIfAbsent(namePart(file, "$1"), log -> new ArrayList<>()).add(file));
    return logs;
  }

  private static String namePart(Path file, String groups) {
    return ROTATED.matcher(file.toString()).replaceFirst(groups);
  }

  private void read(Path file, GapFinder gaps) {
    // Unlike the streams of Files, this one also works for a pipe on Java 17.
    try (InputStream in =
        file.toString().equals("-") ? shell().in() : new FileInputStream(file.toFile())) {
      new LogReader(event -> accept(event, gaps), text -> problem(file + ": " + text)).read(in);
    } catch (IOException e) {
      throw new ToolException(
          file + (Files.exists(file) ? " is not a readable, intact file" : " does not exist"));
    }
  }

  private void accept(LogReader.Event event, GapFinder gaps) {
    gaps.add(event.seq(), event.time());
    if (filter.matches(event)) {
      output().bytes((event.text() + "\n").getBytes(US_ASCII));
      if (ProcessOutput.isCutOff(shell().out())) {
        throw new CommandException(ExitCode.OUTPUT_LOST, "Standard output is closed or full");
      }
    }
  }

  private void report(String log, GapFinder.Gap gap) {
    String text =
        log + ": seq " + gap.first() + " to " + gap.last() + " is missing before " + gap.before();
    if (gap.precedesLog() && !filter.startsBefore(gap.before())) {
      output().progress(text + ", where the log begins");
    } else {
      problem(text);
    }
  }

  private void problem(String text) {
    if (++problems <= MAX_PROBLEMS_SHOWN) {
      output().progress(text);
    }
  }
}
