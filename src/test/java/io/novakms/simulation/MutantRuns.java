package io.novakms.simulation;

import io.novakms.sync.claim.RegisterExploration;
import io.novakms.testing.ProductSources;
import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Runs the simulation on each {@link Mutant}: a node with one deliberate fault, which has to be
 * found within {@code -Dsim.seeds} seeds. With {@code -Dsim.mutant}, a regular expression, only on
 * those in whose name it is found. Compiles the mutated class, and loads all of the node and of the
 * simulation anew with it.
 */
public final class MutantRuns {
  private static final Path MUTANTS = Path.of("target/mutants");

  private MutantRuns() {}

  /** Returns whether every mutant could be made and was found. */
  static boolean findAll() throws Exception {
    Pattern only = Pattern.compile(System.getProperty("sim.mutant", ""));
    int missed = 0;
    Files.createDirectories(MUTANTS);
    for (Group group : groups()) {
      missed += missed(group, only);
    }
    System.out.println(missed == 0 ? "every mutant was found" : missed + " mutants were not found");
    return missed == 0;
  }

  /** Mutants, and the search that must find each of them. */
  record Group(List<Mutant> mutants, Class<? extends Callable<String>> search) {}

  static List<Group> groups() {
    return List.of(
        new Group(Mutant.all(), Search.class),
        new Group(BudgetMutants.all(), Search.class),
        new Group(BackupMutants.all(), BackupMutants.class),
        new Group(AbsenceMutants.all(), AbsenceMutants.class),
        new Group(DurabilityMutants.all(), DurabilityMutants.class),
        new Group(AccidentMutants.all(), AccidentMutants.class),
        new Group(RecoveryMutants.all(), RecoveryMutants.class),
        new Group(Mutant.ofClaims(), RegisterSearch.class),
        new Group(ClaimJournalMutants.all(), ClaimJournalMutants.class),
        new Group(Mutant.ofHandovers(), HandoverSearch.class),
        new Group(MembershipMutants.all(), MembershipMutants.class),
        new Group(HostileMutants.all(), HostileMutants.class),
        new Group(RetryMutants.all(), RetryMutants.class),
        new Group(SameSecretMutants.all(), SameSecretMutants.class),
        new Group(RotationMutants.all(), RotationMutants.class));
  }

  private static int missed(Group group, Pattern only) throws Exception {
    int missed = 0;
    for (Mutant mutant : group.mutants()) {
      if (only.matcher(mutant.name()).find()) {
        Path directory = Files.createTempDirectory(MUTANTS, "mutant-");
        missed += isFound(mutant, directory, group.search()) ? 0 : 1;
      }
    }
    return missed;
  }

  /** The source with {@code edit}; empty where the text that it replaces is not there once. */
  static String mutated(Mutant.Edit edit) throws IOException {
    String source = Files.readString(ProductSources.resolve("io/novakms/" + edit.file()));
    int place = source.indexOf(edit.original());
    boolean once = place >= 0 && source.indexOf(edit.original(), place + 1) < 0;
    return once ? source.replace(edit.original(), edit.mutated()) : "";
  }

  private static boolean isFound(
      Mutant mutant, Path directory, Class<? extends Callable<String>> search) throws Exception {
    Optional<String> problem = compile(mutant, directory);
    if (problem.isPresent()) {
      return report(mutant, false, problem.get());
    }
    try (Mutated classes = new Mutated(directory)) {
      Thread.currentThread().setContextClassLoader(classes);
      Object run = classes.loadClass(search.getName()).getConstructor().newInstance();
      String found = (String) ((Callable<?>) run).call();
      return report(mutant, !found.isEmpty(), found.isEmpty() ? "by no seed" : found);
    }
  }

  /** Compiles the classes of {@code mutant} into {@code directory}, or says why that fails. */
  static Optional<String> compile(Mutant mutant, Path directory) throws IOException {
    List<String> files = new ArrayList<>();
    for (Mutant.Edit edit : mutant.edits()) {
      String source = mutated(edit);
      if (source.isEmpty()) {
        return Optional.of("the text that it replaces is not there once");
      }
      Path file = directory.resolve("io/novakms").resolve(edit.file());
      Files.createDirectories(file.getParent());
      Files.writeString(file, source);
      files.add(file.toString());
    }
    return isCompiled(files, directory) ? Optional.empty() : Optional.of("it does not compile");
  }

  private static boolean isCompiled(List<String> files, Path directory) {
    List<String> options = new ArrayList<>(List.of("-nowarn", "-proc:none", "-parameters"));
    options.addAll(List.of("-cp", System.getProperty("java.class.path")));
    options.addAll(List.of("-d", directory.toString()));
    options.addAll(files);
    return ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, options.toArray(String[]::new))
        == 0;
  }

  private static boolean report(Mutant mutant, boolean found, String how) {
    System.out.printf("%-6s %s: %s%n", found ? "found" : "MISSED", mutant.name(), how);
    return found;
  }

  /** The classes of the node and of the simulation, those in a directory first. */
  private static final class Mutated extends URLClassLoader {
    Mutated(Path directory) {
      super(
          Stream.concat(
                  Stream.of(directory),
                  Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                      .map(Path::of)
                      .filter(Files::isDirectory))
              .map(Mutated::url)
              .toArray(URL[]::new),
          MutantRuns.class.getClassLoader());
    }

    private static URL url(Path directory) {
      try {
        return directory.toUri().toURL();
      } catch (MalformedURLException e) {
        throw new IllegalArgumentException(e);
      }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith("io.novakms.")) {
        return super.loadClass(name, resolve);
      }
      synchronized (getClassLoadingLock(name)) {
        Class<?> known = findLoadedClass(name);
        return known != null ? known : findClass(name);
      }
    }
  }

  /**
   * The same for mutants of conditional writes: short histories first, then those of {@link
   * RegisterRun}.
   */
  public static final class RegisterSearch implements Callable<String> {
    private static final int KEYS = 40;
    private static final int HISTORIES = 100_000;

    @Override
    public String call() {
      String found = RegisterExploration.search(1, HISTORIES);
      if (!found.isEmpty()) {
        return "by " + found;
      }
      for (long seed = 1; seed <= (long) Search.number("sim.seeds", 200); seed++) {
        List<String> violations = new RegisterRun(seed).run(KEYS);
        if (!violations.isEmpty()) {
          return "by seed " + seed + ", " + violations.get(0);
        }
      }
      return "";
    }
  }

  /** The same for mutants of what nodes prove to each other. */
  public static final class HandoverSearch implements Callable<String> {
    @Override
    public String call() {
      for (long seed = 1; seed <= (long) Search.number("sim.seeds", 200); seed++) {
        List<String> violations = new SameProgramRun(seed).run();
        if (!violations.isEmpty()) {
          return "by seed " + seed + ", same-program: " + violations.get(0);
        }
      }
      return "";
    }
  }

  /** Runs seed after seed until a promise is broken; says which and when, or nothing. */
  public static final class Search implements Callable<String> {
    @Override
    public String call() {
      Duration time = Duration.ofSeconds((long) (3600 * number("sim.hours", 0.5)));
      return among(
          LongStream.iterate(1, seed -> seed + 1).mapToObj(seed -> Plan.of(seed, time, 0)));
    }

    /** Runs the first {@code -Dsim.seeds} of {@code plans}, and returns the first violation. */
    static String among(Stream<Plan> plans) {
      for (Plan plan : plans.limit((long) number("sim.seeds", 200)).toList()) {
        List<Violation> violations =
            new Cluster(plan, Promises.TODAY, new Trace(null)).run().violations();
        if (!violations.isEmpty()) {
          return "by seed " + plan.seed() + ", " + violations.get(0);
        }
      }
      return "";
    }

    static double number(String property, double otherwise) {
      String text = System.getProperty(property, "");
      return text.isEmpty() ? otherwise : Double.parseDouble(text);
    }
  }
}
