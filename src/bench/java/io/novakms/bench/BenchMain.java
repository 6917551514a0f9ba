package io.novakms.bench;

import java.util.List;

/** Runs the benchmarks that {@link Settings} chooses, and writes what came out. */
public final class BenchMain {
  private static final List<Part> PARTS =
      List.of(
          new PolicyPart(),
          new LedgerPart(),
          new UsagePart(),
          new GrantPart(),
          new CostPart(),
          new LoadPart(),
          new EnclavePart(),
          new ChannelPart(),
          new BatchPart(),
          new JournalPart(),
          new WritesPart(),
          new BudgetPart(),
          new PausesPart(),
          new StartupPart());

  private BenchMain() {}

  /** Takes no arguments; see {@link Settings}. */
  public static void main(String[] args) {
    Settings settings = Settings.ofSystemProperties(PARTS.stream().map(Part::name).toList());
    Report report = new Report();
    for (Part part : PARTS) {
      if (settings.parts().contains(part.name())) {
        part.measure(settings, report);
        report.write(settings.directory());
      }
    }
    System.out.println();
    System.out.print(report.write(settings.directory()));
    System.out.println("written to " + settings.directory().toAbsolutePath());
  }
}
