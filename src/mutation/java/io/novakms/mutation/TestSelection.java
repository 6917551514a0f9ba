package io.novakms.mutation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.classpath.CodeSource;
import org.pitest.coverage.BlockLocation;
import org.pitest.coverage.CoverageDatabase;
import org.pitest.coverage.TestInfo;
import org.pitest.mutationtest.build.TestPrioritiser;
import org.pitest.mutationtest.build.TestPrioritiserFactory;
import org.pitest.mutationtest.engine.MutationDetails;

/**
 * Chooses the tests for a mutant. PIT alone would run most of the suite for each survivor on a
 * request's path. Leaving tests out can report a false survivor, but never a false kill.
 */
public final class TestSelection implements TestPrioritiserFactory {
  private static final int BUDGET_MILLIS =
      1_000 * Integer.parseInt(MutationMain.option("seconds", "2"));
  private static final int LAUNCH_MILLIS = 40;

  /** Why a test is likely to notice a mutant, from the most likely. */
  private enum Rank {
    CALL_THREW,
    DEDICATED,
    SAME_PACKAGE,
    OTHER
  }

  @Override
  public String description() {
    return "Runs the tests that are most likely to notice a mutant";
  }

  @Override
  public TestPrioritiser makeTestPrioritiser(
      Properties properties, CodeSource code, CoverageDatabase coverage) {
    Set<String> killed = Outcome.earlierKills().keySet();
    Set<String> announced = new HashSet<>();
    return mutant -> {
      List<TestInfo> tests =
          killed.contains(Outcome.idOf(mutant)) ? List.of() : choose(mutant, code, coverage);
      ChosenTests.add(tests.stream().map(TestInfo::getName).filter(announced::add).toList());
      return tests;
    };
  }

  private static List<TestInfo> choose(
      MutationDetails mutant, CodeSource code, CoverageDatabase coverage) {
    byte[] classFile = code.fetchClassBytes(mutant.getClassName()).orElseThrow();
    Site site = Site.of(ClassTree.fromBytes(classFile), mutant);
    Set<TestInfo> tests = reaching(mutant, mutant.getBlocks(), coverage);
    Set<TestInfo> threw = new HashSet<>();
    // A mutant in a finally block has several sites.
    if (mutant.getId().getIndexes().size() == 1) {
      Set<TestInfo> beyond =
          reaching(mutant, List.of(site.skippedOrNextBlock(classFile)), coverage);
      if (site.isCondition()) {
        // Nothing changes for a test that never takes the removed branch.
        tests.retainAll(beyond);
      } else {
        tests.stream().filter(test -> !beyond.contains(test)).forEach(threw::add);
      }
    }
    Comparator<TestInfo> order =
        Comparator.comparing(test -> threw.contains(test) ? Rank.CALL_THREW : rank(test, mutant));
    List<TestInfo> chosen = new ArrayList<>();
    int millis = 0;
    for (TestInfo test : tests.stream().sorted(order.thenComparing(TestInfo::getTime)).toList()) {
      if (millis < BUDGET_MILLIS || rank(test, mutant) == Rank.DEDICATED) {
        chosen.add(test);
        millis += LAUNCH_MILLIS + test.getTime();
      }
    }
    return chosen;
  }

  private static Set<TestInfo> reaching(
      MutationDetails mutant, Collection<Integer> blocks, CoverageDatabase coverage) {
    Set<TestInfo> tests = new HashSet<>();
    for (int block : blocks) {
      tests.addAll(
          coverage.getTestsForBlockLocation(
              new BlockLocation(mutant.getId().getLocation(), block)));
    }
    return tests;
  }

  private static Rank rank(TestInfo test, MutationDetails mutant) {
    String name = TestInfo.toDefiningClassName().apply(test).asJavaName();
    boolean isNear = name.startsWith(mutant.getClassName().getPackage().asJavaName() + ".");
    if (name.contains("." + mutant.getFilename().replace(".java", ""))
        || isNear && name.contains("SafeguardsTest")) {
      return Rank.DEDICATED;
    }
    return isNear ? Rank.SAME_PACKAGE : Rank.OTHER;
  }
}
