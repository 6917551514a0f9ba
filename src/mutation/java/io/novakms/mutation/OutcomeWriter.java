package io.novakms.mutation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.pitest.mutationtest.ClassMutationResults;
import org.pitest.mutationtest.ListenerArguments;
import org.pitest.mutationtest.MutationResultListener;
import org.pitest.mutationtest.MutationResultListenerFactory;

/** Saves the outcomes after each class, so that an interrupted run can be resumed. */
public final class OutcomeWriter implements MutationResultListenerFactory {
  static final String FORMAT = "OUTCOMES";

  @Override
  public String name() {
    return FORMAT;
  }

  @Override
  public String description() {
    return "Writes " + Outcome.LATEST;
  }

  @Override
  public MutationResultListener getListener(Properties properties, ListenerArguments arguments) {
    return new Listener(Outcome.earlierKills());
  }

  private record Listener(Map<String, Outcome> earlierKills) implements MutationResultListener {
    @Override
    public void runStart() {}

    @Override
    public void handleMutationResult(ClassMutationResults results) {
      List<String> lines =
          results.getMutations().stream()
              .map(Outcome::of)
              .map(outcome -> earlierKills.getOrDefault(outcome.id(), outcome).text())
              .toList();
      try {
        Files.write(Outcome.LATEST, lines, StandardOpenOption.APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void runEnd() {}
  }
}
