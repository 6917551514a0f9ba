package io.novakms.cli.audit;

import io.novakms.cli.ClusterOptions;
import io.novakms.cli.CommandException;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Subcommand;
import io.novakms.model.Plural;
import io.novakms.tool.ProcessOutput;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code nova-kms audit}. */
@Command(
    name = "audit",
    description = {
      "Print the nodes' audit events, as one line of JSON each.",
      "Ends with a line for each node on standard error, and exits with 1 unless the logs"
          + " provably have all events of the requested time."
    },
    footer = {
      "  nova-kms audit --app 2 --name db.password node-1 node-2 node-3",
      "  journalctl -u nova-kms | nova-kms audit --since 2027-01-31 -"
    })
public final class AuditCommand extends Subcommand {
  @Parameters(
      paramLabel = "LOG",
      arity = "1..*",
      description =
          "A node's directory, a log file, a directory of log files, or - for standard input."
              + " Their order and any overlap do not matter.")
  private List<Path> logs;

  @Mixin private EventFilter filter;
  @Mixin private MemberCheck members;
  @Mixin private ClusterOptions cluster;

  private Optional<NameFilter> names;
  private long printed;
  private long problems;

  @Override
  protected ExitCode run() {
    Coverage coverage = new Coverage(filter.period());
    names = filter.names();
    members.readMembers(cluster);
    List<LatestEvent> noted = readLogs(coverage);
    if (coverage.events() == 0) {
      problem("The logs have no audit events. See docs/reference/audit.md#where-the-log-goes");
    } else if (printed == 0) {
      progress("No match among " + Plural.of(coverage.events(), "event") + ".");
    }
    names.flatMap(NameFilter::advice).ifPresent(this::progress);
    members.readFormerMembers(cluster, coverage);
    for (NodeReport report : coverage.reports(members.witnesses(noted))) {
      progress(report.line());
      problems += report.gaps();
    }
    noted.stream()
        .filter(latest -> !coverage.nodes().contains(latest.node()))
        .forEach(
            latest -> problem("The logs have nothing of the node that wrote " + latest.source()));
    members.report(coverage, this::problem);
    if (problems > 0) {
      throw CommandException.refused(
          "Events may be missing. Problems: "
              + problems
              + ". See docs/reference/audit.md#is-the-log-complete");
    }
    return ExitCode.OK;
  }

  /** Prints the matching events, and returns the notes of the nodes' directories. */
  private List<LatestEvent> readLogs(Coverage coverage) {
    List<FileScan> scans = new ArrayList<>();
    try (LogFiles files = new LogFiles(shell().in())) {
      files.readAll(
          logs,
          (name, content) -> scans.add(new FileScan(name, coverage, this::print).read(content)));
      scans.forEach(scan -> scan.report(this::progress, this::problem));
      return files.noted();
    }
  }

  private void print(Event event) {
    names.ifPresent(name -> name.observe(event));
    if (filter.matches(event) && names.map(name -> name.matches(event)).orElse(true)) {
      printed++;
      output().verbatim(event.text() + "\n");
      if (ProcessOutput.isCutOff(shell().out())) {
        throw new CommandException(ExitCode.OUTPUT_LOST, "Standard output is closed or full");
      }
    }
  }

  private void problem(String text) {
    problems++;
    progress(text);
  }
}
