package io.novakms.mutation;

import java.util.Objects;
import java.util.stream.Stream;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;
import org.pitest.testapi.AbstractTestUnit;
import org.pitest.testapi.Description;
import org.pitest.testapi.ResultCollector;
import org.pitest.util.ExitCode;

/** Runs one test against a mutant, by its JUnit id. */
final class ChosenTest extends AbstractTestUnit {
  private static final Launcher LAUNCHER = LauncherFactory.openSession().getLauncher();
  private static final int MAX_CAUSES = 20;

  ChosenTest(Class<?> owner, String id) {
    super(new Description(id, owner));
  }

  @Override
  public void execute(ResultCollector results) {
    UniqueId id = UniqueId.parse(getDescription().getName());
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    results.notifyStart(getDescription());
    LAUNCHER.execute(
        LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectUniqueId(id))
            .filters(EngineFilter.includeEngines(id.getEngineId().orElseThrow()))
            .build(),
        listener);
    listener.getSummary().getFailures().stream()
        .map(Failure::getException)
        .findFirst()
        .ifPresentOrElse(
            failure -> fail(results, failure), () -> results.notifyEnd(getDescription()));
  }

  private void fail(ResultCollector results, Throwable failure) {
    if (Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(MAX_CAUSES)
        .anyMatch(ExceptionInInitializerError.class::isInstance)) {
      // The broken class would also fail for every later mutant. PIT continues in a new JVM.
      Runtime.getRuntime().halt(ExitCode.TIMEOUT.getCode());
    }
    results.notifyEnd(getDescription(), failure);
  }
}
