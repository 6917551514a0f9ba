package io.novakms.mutation;

import io.novakms.testing.ProductSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pitest.mutationtest.commandline.MutationCoverageReport;

/** Runs PIT for {@code mvn -Pmutation}, and exits with 1 if a package is below its floor. */
public final class MutationMain {
  private static final Path SURVIVORS = Outcome.DIRECTORY.resolve("survivors.txt");

  private static final String SLOW_TESTS =
      "*FuzzTest,*DocTest,*.QuorumModelTest,*.ConvergencePropertiesTest,*.ConcurrentReplicationTest";

  /** Their tests are slow, or they check files and other processes, which no mutant reaches. */
  private static final List<String> DISTANT_PACKAGES =
      List.of(
          "architecture",
          "caller",
          "cli",
          "config",
          "conformance",
          "contracts",
          "deploy",
          "dev",
          "devnet",
          "monitoring",
          "released",
          "tool",
          "transport",
          "wiring");

  private MutationMain() {}

  /**
   * Takes the options for the tests' JVMs. Its own options are the properties {@code mutation.*}.
   */
  public static void main(String[] jvmOptions) throws IOException {
    List<Scope> scopes = Scope.select(option("room", ""));
    List<String> patterns = new ArrayList<>();
    for (Scope scope : scopes) {
      patterns.addAll(scope.patterns());
    }
    prepareFiles(Boolean.getBoolean("mutation.resume"));
    MutationCoverageReport.main(
        new String[] {
          "--targetClasses=" + option("classes", String.join(",", patterns)),
          "--targetTests=" + option("tests", "io.novakms.*.*Test"),
          "--excludedTestClasses=" + excludedTests(scopes),
          // Some rules need a cluster, and only the simulations tagged "mutation" reach them.
          "--excludedGroups=ci & !mutation,long,soak",
          "--mutators=REMOVE_CONDITIONALS,VOID_METHOD_CALLS,NON_VOID_METHOD_CALLS,"
              + "EXPERIMENTAL_NAKED_RECEIVER",
          "--excludedMethods=hashCode",
          "--avoidCallsTo=java.lang.System$Logger,io.novakms.diagnostics",
          "--mutableCodePaths=" + Path.of("target", "classes").toAbsolutePath(),
          "--sourceDirs="
              + String.join(",", ProductSources.ROOTS.stream().map(Path::toString).toList()),
          "--reportDir=" + Outcome.DIRECTORY,
          "--outputFormats=" + OutcomeWriter.FORMAT,
          "--verbosity=QUIET",
          "--threads=" + option("threads", "3"),
          // A time-out counts as a kill, so a cold JVM on a busy machine must not reach it.
          "--timeoutConst=20000",
          "--jvmArgs=" + String.join(",", jvmOptions)
        });
    List<Outcome> outcomes = Outcome.read(Outcome.LATEST);
    listSurvivors(outcomes);
    boolean hasFloors = option("classes", "").isEmpty() && option("since", "").isEmpty();
    System.exit(hasFloors && !meetFloors(scopes, outcomes) ? 1 : 0);
  }

  /** Excludes no mutated package, and nothing if the user names the tests. Tags still apply. */
  private static String excludedTests(List<Scope> scopes) {
    if (!option("tests", "").isEmpty()) {
      // PIT would take the next option in place of an empty value.
      return "none";
    }
    List<String> mutated = scopes.stream().map(scope -> scope.name().split("\\.")[0]).toList();
    return DISTANT_PACKAGES.stream()
        .filter(name -> !mutated.contains(name))
        .map(name -> ",io.novakms." + name + ".*")
        .collect(Collectors.joining("", SLOW_TESTS, ""));
  }

  static String option(String name, String fallback) {
    String value = System.getProperty("mutation." + name, "");
    return value.isBlank() ? fallback : value;
  }

  private static void prepareFiles(boolean resumes) throws IOException {
    Files.createDirectories(Outcome.DIRECTORY);
    Stream<Path> kept = resumes ? Stream.of(Outcome.EARLIER, Outcome.LATEST) : Stream.empty();
    Files.write(
        Outcome.EARLIER,
        kept.flatMap(file -> Outcome.read(file).stream()).map(Outcome::text).distinct().toList());
    Files.write(Outcome.LATEST, List.of());
    Files.write(ChosenTests.FILE, List.of());
  }

  private static void listSurvivors(List<Outcome> outcomes) throws IOException {
    List<Outcome> survivors = new ArrayList<>(outcomes);
    survivors.removeIf(Outcome::isKilled);
    survivors.sort(Comparator.comparing(Outcome::source).thenComparing(Outcome::line));
    List<String> lines = new ArrayList<>();
    for (Outcome one : survivors) {
      String code = Files.readAllLines(ProductSources.resolve(one.source())).get(one.line() - 1);
      lines.add(one.source() + ":" + one.line() + " " + one.status() + ", " + one.change());
      lines.add("    " + code.strip());
    }
    Files.write(SURVIVORS, lines);
    System.out.printf(
        Locale.ROOT,
        "%n%d of %d mutants survived; see %s%n",
        survivors.size(),
        outcomes.size(),
        SURVIVORS);
  }

  private static boolean meetFloors(List<Scope> scopes, List<Outcome> outcomes) {
    boolean allMet = true;
    for (Scope scope : scopes) {
      List<Outcome> own =
          outcomes.stream().filter(outcome -> outcome.packageName().equals(scope.name())).toList();
      long killed = own.stream().filter(Outcome::isKilled).count();
      long percent = own.isEmpty() ? 0 : 100 * killed / own.size();
      boolean isMet = percent >= scope.floor();
      System.out.printf(
          Locale.ROOT,
          "%-16s %4d of %4d killed, %3d%%, floor %3d%%%s%n",
          scope.name(),
          killed,
          own.size(),
          percent,
          scope.floor(),
          isMet ? "" : "  TOO LOW: add tests for the survivors");
      allMet &= isMet;
    }
    return allMet;
  }
}
