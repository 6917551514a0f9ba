package io.novakms.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonValue;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.TreeNode;
import tools.jackson.databind.JsonNode;

/**
 * Removes one condition at a time from the evaluator's source, compiles the result, and expects a
 * shared evaluation case to fail. A condition that is added later is found automatically.
 */
@Tag("long")
class RemovedConditionsTest {
  private static final Path SOURCES = Path.of("src/main/java/io/novakms/policy");
  private static final String PACKAGE = "io.novakms.policy.";

  /** A call of {@link Match#require}, up to its second argument. */
  private static final Pattern CONDITION = Pattern.compile("\\.require\\(\\s*([^,]+),");

  /** A comparison with a limit, up to its second argument. */
  private static final Pattern LIMIT =
      Pattern.compile("\\.at(Most|Least|MostAhead)\\(\\s*([^,]+),\\s*[^,]+,");

  /** Weakenings inside of conditions: the file, the text, and its replacement. */
  private static final List<List<String>> WEAKENINGS =
      List.of(
          List.of("Constraint", "word.equals(one", "true || word.equals(one"),
          List.of("Constraint", ".bytes().equals(bytes)", " != null"),
          List.of("Constraint", "match.charge(charge, number);", ""),
          List.of("Match", "BigInteger::add", "BigInteger::max"),
          List.of("TransactionRule", ".add(tx.maxFee())", ""),
          List.of("Policy", "first.isEmpty() ? charges : first", "charges"),
          List.of("Policy", "if (charges.isEmpty())", "if (false)"),
          List.of(
              "TransactionRule",
              "to.contains(one)).isPresent()",
              "to.contains(one)).isPresent() || tx.to().isEmpty()"),
          List.of("Match", "needsNewerBlock = true;", ""),
          List.of("Match", "time.clockSeconds()", "time.blockSeconds()"),
          List.of("MinRatio", ".add(per).subtract(BigInteger.ONE)", ""),
          List.of("Constraint", "|| range.maxSecondsAhead().isPresent()", ""),
          List.of("Constraint", "|| range.minRatio().isPresent()", ""),
          List.of("NonceLimit", ".max(BigInteger.ZERO)", ".abs()"),
          List.of("NonceLimit", ".divide(everySeconds)", ""),
          List.of("Policy", "continue;", "return List.of();"));

  /** The source of {@code file} with one change. */
  record Mutant(String file, String change, String source) {
    @Override
    public String toString() {
      return file + ": " + change;
    }
  }

  static List<Mutant> mutants() throws IOException {
    List<Mutant> mutants = new ArrayList<>();
    try (Stream<Path> files = Files.list(SOURCES)) {
      for (Path file : files.sorted().toList()) {
        String name = file.getFileName().toString().replace(".java", "");
        String source = Files.readString(file);
        for (Matcher found = CONDITION.matcher(source); found.find(); ) {
          String changed = new StringBuilder(source).insert(found.end(), " true ||").toString();
          mutants.add(new Mutant(name, "without " + found.group(1), changed));
        }
        for (Matcher found = LIMIT.matcher(source); found.find(); ) {
          String passing = found.group(1).equals("Least") ? "ONE.shiftLeft(600)" : "ZERO";
          String call =
              ".at%s(%s, BigInteger.%s,".formatted(found.group(1), found.group(2), passing);
          String changed =
              new StringBuilder(source).replace(found.start(), found.end(), call).toString();
          mutants.add(new Mutant(name, "without the limit of " + found.group(2), changed));
        }
      }
    }
    assertThat(mutants).as("conditions found").hasSizeGreaterThanOrEqualTo(22);
    for (List<String> change : WEAKENINGS) {
      String source = Files.readString(SOURCES.resolve(change.get(0) + ".java"));
      assertThat(source).contains(change.get(1));
      mutants.add(
          new Mutant(change.get(0), change.get(1), source.replace(change.get(1), change.get(2))));
    }
    return mutants;
  }

  @Test
  void unchangedEvaluatorPassesEveryCase(@TempDir Path noClasses) throws Exception {
    assertThat(failingCases(noClasses)).isEmpty();
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void someCaseFails(Mutant mutant, @TempDir Path directory) throws Exception {
    Path source = Files.writeString(directory.resolve(mutant.file() + ".java"), mutant.source());
    String[] arguments = {"-proc:none", "-cp", classPath(), "-d", directory + "", source + ""};

    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    try {
      assertThat(failingCases(directory)).isNotEmpty();
    } catch (IndexOutOfBoundsException e) {
      // Without the check of the type, constraints read members that a message lacks.
      assertThat(mutant.change()).isEqualTo("without \"type\"");
    }
  }

  /** Only what the evaluator needs, because the compiler opens every jar for each mutant. */
  private static String classPath() throws URISyntaxException {
    List<String> entries = new ArrayList<>();
    for (Class<?> type : List.of(Policy.class, JsonNode.class, TreeNode.class, JsonValue.class)) {
      entries.add(Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI()) + "");
    }
    return String.join(File.pathSeparator, entries);
  }

  private static List<?> failingCases(Path classes) throws ReflectiveOperationException {
    Class<?> cases = new PolicyLoader(classes).loadClass(SharedEvaluations.class.getName());
    return (List<?>) ((Supplier<?>) cases.getConstructor().newInstance()).get();
  }

  /** Defines the policy package anew, and prefers the classes in a directory. */
  private static final class PolicyLoader extends ClassLoader {
    private final Path classes;

    PolicyLoader(Path classes) {
      super(RemovedConditionsTest.class.getClassLoader());
      this.classes = classes;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith(PACKAGE)) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      String file = name.replace('.', '/') + ".class";
      Path changed = classes.resolve(file);
      try (InputStream in =
          Files.exists(changed) ? Files.newInputStream(changed) : getResourceAsStream(file)) {
        byte[] bytes = in.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
