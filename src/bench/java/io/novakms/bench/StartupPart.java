package io.novakms.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * From the start of a process to its first 200, where the secret is at hand and its hash on the
 * chain: of a server that was prepared, and of one that unpacks itself at each start, by turns.
 * With {@code bench.former}, it compares two prepared releases instead.
 */
final class StartupPart implements Part {
  private static final double TARGET_SECONDS = 10;
  private static final double TARGET_MIB = 400;

  @Override
  public String name() {
    return "startup";
  }

  @Override
  public void measure(Settings settings, Report report) {
    if (settings.former().isPresent()) {
      compare(settings, report);
    } else {
      measureAlone(settings, report);
    }
  }

  /** Starts a prepared node of each release by turns. Both then rest at the same time. */
  private void compare(Settings settings, Report report) {
    List<Startup> ours = new ArrayList<>();
    List<Startup> theirs = new ArrayList<>();
    try (StartupStage stage = stage(settings, "startup", Optional.empty());
        StartupStage former = stage(settings, "startup-former", settings.former())) {
      Path home = stage.install("prepared");
      Path formerHome = former.install("prepared");
      stage.prepare(home);
      former.prepare(formerHome);
      // These starts also put the hash on the chain.
      CompletableFuture<Double> resident =
          CompletableFuture.supplyAsync(() -> former.residentAtRest("rest", formerHome));
      report.add(Figure.of(name(), "resident at rest", stage.residentAtRest("rest", home), "MiB"));
      report.add(Figure.of(name(), "former: resident at rest", resident.join(), "MiB"));
      for (int run = 1; run <= settings.measurements(); run++) {
        ours.add(stage.run("prepared-" + run, home));
        theirs.add(former.run("prepared-" + run, formerHome));
      }
    }
    report("start to the first 200", ours, report);
    report("former: start to the first 200", theirs, report);
  }

  private static StartupStage stage(Settings settings, String name, Optional<Path> former) {
    return new StartupStage(
        settings.directory().resolve(name), former, List.of("-Xmx1g"), Map.of());
  }

  private void measureAlone(Settings settings, Report report) {
    List<Startup> unpacking = new ArrayList<>();
    List<Startup> prepared = new ArrayList<>();
    double resident;
    try (StartupStage stage = stage(settings, "startup", Optional.empty())) {
      Path jar = stage.install("unpacking");
      Path home = stage.install("prepared");
      stage.prepare(home);
      // It puts the hash on the chain, and is the one that has the files read from the disk.
      stage.run("first", jar);
      for (int run = 1; run <= settings.measurements(); run++) {
        unpacking.add(stage.run("unpacking-" + run, jar));
        prepared.add(stage.run("prepared-" + run, home));
      }
      resident = stage.residentAtRest("rest", home);
    }
    report("not prepared: start to the first 200", unpacking, report);
    String what = "start to the first 200";
    report(what, prepared, report);
    report.add(Target.below(what, TARGET_SECONDS, report.figure(what).value(), "s"));
    report.add(Figure.of(name(), "resident at rest", resident, "MiB"));
    report.add(Target.below("resident at rest", TARGET_MIB, resident, "MiB"));
  }

  private void report(String what, List<Startup> runs, Report report) {
    report.add(figure(what, runs, Startup::elapsed));
    report.add(figure(what + ", CPU", runs, Startup::cpu));
    for (Startup.Stage stage : Startup.Stage.values()) {
      report.add(figure(what + ", of it " + stage.title(), runs, run -> run.stages().get(stage)));
    }
  }

  /** The median. */
  private Figure figure(String what, List<Startup> runs, Function<Startup, Duration> part) {
    double[] seconds =
        runs.stream().mapToDouble(run -> part.apply(run).toMillis() / 1e3).sorted().toArray();
    double spread = (seconds[seconds.length - 1] - seconds[0]) / 2;
    return new Figure(name(), what, seconds[seconds.length / 2], spread, "s");
  }
}
