package io.novakms.mutation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.pitest.mutationtest.DetectionStatus;
import org.pitest.mutationtest.MutationResult;
import org.pitest.mutationtest.engine.MutationDetails;

/**
 * What became of one mutant: a line of {@code outcomes.tsv}.
 *
 * @param source the path of its source file below its source root
 * @param test the test that failed, or a dash
 */
record Outcome(
    DetectionStatus status, String source, int line, String change, String test, String id) {
  static final Path DIRECTORY = Path.of("target", "mutation");
  static final Path LATEST = DIRECTORY.resolve("outcomes.tsv");

  /** The outcomes of the runs that the present one resumes. */
  static final Path EARLIER = DIRECTORY.resolve("earlier.tsv");

  static Outcome of(MutationResult result) {
    MutationDetails mutant = result.getDetails();
    return new Outcome(
        result.getStatus(),
        sourceOf(mutant),
        mutant.getLineNumber(),
        mutant.getDescription(),
        result.getKillingTest().orElse("-").replaceAll("\\s", " "),
        idOf(mutant));
  }

  /** Returns the path of the mutant's source file below its source root. */
  static String sourceOf(MutationDetails mutant) {
    return mutant.getClassName().getPackage().asInternalName() + "/" + mutant.getFilename();
  }

  /** Returns a name that stays the same while the mutated method does. */
  static String idOf(MutationDetails mutant) {
    return String.join(
        " ",
        mutant.getClassName().asJavaName(),
        mutant.getMethod() + mutant.getId().getLocation().getMethodDesc(),
        Integer.toString(mutant.getFirstIndex()),
        mutant.getDescription());
  }

  static Map<String, Outcome> earlierKills() {
    return read(EARLIER).stream()
        .filter(Outcome::isKilled)
        .collect(Collectors.toMap(Outcome::id, outcome -> outcome, (first, last) -> last));
  }

  static List<Outcome> read(Path file) {
    try {
      return Files.notExists(file)
          ? List.of()
          : Files.readAllLines(file).stream().map(Outcome::parse).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Outcome parse(String text) {
    String[] fields = text.split("\t");
    return new Outcome(
        DetectionStatus.valueOf(fields[0]),
        fields[1],
        Integer.parseInt(fields[2]),
        fields[3],
        fields[4],
        fields[5]);
  }

  /** Unlike PIT's own score, this does not count a mutant whose run could not be completed. */
  boolean isKilled() {
    return status == DetectionStatus.KILLED
        || status == DetectionStatus.TIMED_OUT
        || status == DetectionStatus.MEMORY_ERROR;
  }

  String packageName() {
    return source.substring("io/novakms/".length(), source.lastIndexOf('/')).replace('/', '.');
  }

  String text() {
    return String.join("\t", status.name(), source, Integer.toString(line), change, test, id);
  }
}
