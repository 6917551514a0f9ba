package io.novakms.bench;

import io.novakms.devnet.Directories;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Compares a put at a node that has a journal with one at a node that has none, in turns. */
final class JournalPart implements Part {
  @Override
  public String name() {
    return "journal";
  }

  @Override
  public void measure(Settings settings, Report report) {
    Path data = settings.directory().resolve("journal-data").toAbsolutePath();
    Directories.delete(data);
    try (LoadStage without = new LoadStage(settings, NodeTee.KEYSTORE, "no-journal", Map.of());
        LoadStage with =
            new LoadStage(
                settings, NodeTee.KEYSTORE, "journal", Map.of("KMS_DATA_DIR", data.toString()))) {
      List<LoadDriver> drivers = List.of(driver(without), driver(with));
      drivers.forEach(driver -> driver.send(LoadPart.PUT, settings.threads(), settings.warmUp()));
      for (int threads : List.of(settings.threads(), 1)) {
        List<Turns> turns =
            Turns.measure(drivers, List.of(LoadPart.PUT, LoadPart.PUT), threads, settings);
        String title = "put, " + threads + " at once: ";
        add(report, title + "CPU", turns.get(0).nodeMicros(), turns.get(1).nodeMicros(), "µs");
        add(
            report,
            title + "median",
            turns.get(0).medianMillis(),
            turns.get(1).medianMillis(),
            "ms");
      }
    } finally {
      Directories.delete(data);
    }
  }

  private static LoadDriver driver(LoadStage stage) {
    return new LoadDriver(stage.clients(), stage::cpuTime);
  }

  private void add(Report report, String what, double without, double with, String unit) {
    report.add(Figure.of(name(), what + " without a journal", without, unit));
    report.add(Figure.of(name(), what + " with a journal", with, unit));
    report.add(
        Figure.of(name(), what + " with a journal, against without", with / without, "times"));
  }
}
