package io.novakms.mutation;

import io.novakms.testing.ProductSources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pitest.mutationtest.engine.MutationDetails;

/** Selects the mutants in the lines that git reports as new or changed since a commit. */
final class ChangedLines implements Predicate<MutationDetails> {
  private static final Path DIFF = Outcome.DIRECTORY.resolve("changes.diff");
  private static final String FILE = "+++ ";
  private static final Pattern HUNK = Pattern.compile("@@ \\S+ \\+(\\d+)(?:,(\\d+))? @@");

  private final Map<String, BitSet> linesBySource = new HashMap<>();

  ChangedLines(String commit) {
    BitSet lines = new BitSet();
    for (String line :
        ProductSources.ROOTS.stream().flatMap(root -> diff(commit, root).stream()).toList()) {
      Matcher hunk = HUNK.matcher(line);
      if (line.startsWith(FILE)) {
        lines = new BitSet();
        linesBySource.put(line.substring(FILE.length()), lines);
      } else if (hunk.lookingAt()) {
        int first = Integer.parseInt(hunk.group(1));
        lines.set(first, first + (hunk.group(2) == null ? 1 : Integer.parseInt(hunk.group(2))));
      }
    }
  }

  @Override
  public boolean test(MutationDetails mutant) {
    BitSet changed = linesBySource.get(Outcome.sourceOf(mutant));
    return changed != null && changed.get(mutant.getLineNumber());
  }

  private static List<String> diff(String commit, Path root) {
    try {
      Process git =
          new ProcessBuilder(
                  "git",
                  "diff-index",
                  "--unified=0",
                  "--no-prefix",
                  "--relative",
                  "--end-of-options",
                  commit,
                  "--")
              .directory(root.toFile())
              .redirectOutput(DIFF.toFile())
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      if (git.onExit().completeOnTimeout(git, 1, TimeUnit.MINUTES).join().isAlive()) {
        git.destroyForcibly();
        throw new IllegalStateException("git did not compare the sources within a minute");
      }
      if (git.exitValue() != 0) {
        throw new IllegalArgumentException(
            "git cannot compare the sources with '"
                + commit
                + "'; set mutation.since to a commit of this clone");
      }
      return Files.readAllLines(DIFF);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
