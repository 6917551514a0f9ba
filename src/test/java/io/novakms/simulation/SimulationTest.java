package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.OrphanGuard;
import io.novakms.testing.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the simulation in a JVM of its own, as {@code mvn -Psimulate} does. */
@Tag("ci")
class SimulationTest {
  /** The optimizing compiler saves more time than it takes in runs of over half a minute. */
  private static final String OPTIMIZED = "-XX:TieredStopAtLevel=4";

  private static final String MIXED = "-Dsim.native=true";

  @TempDir private Path directory;

  @Test
  void sameSeedGivesTheSameTraceInTwoProcesses() throws Exception {
    assertSameTraceInTwoProcesses("4", "0.03");
  }

  /** This run has enough members that the order of a hash set can differ between JVMs. */
  @Tag("long")
  @Test
  void sameSeedGivesTheSameTraceOfALargeCluster() throws Exception {
    assertSameTraceInTwoProcesses("43", "0.02");
  }

  private void assertSameTraceInTwoProcesses(String seed, String hours) throws Exception {
    Path one = directory.resolve("one");
    Path other = directory.resolve("other");
    simulated("-Dsim.seed=" + seed, "-Dsim.hours=" + hours, "-Dsim.trace=" + one);
    simulated("-Dsim.seed=" + seed, "-Dsim.hours=" + hours, "-Dsim.trace=" + other);
    assertThat(other).hasSameBinaryContentAs(one);
    assertThat(Files.size(one)).isGreaterThan(10_000);
  }

  @Test
  void noPromiseIsBrokenUnderAKnownSeed() throws Exception {
    assertThat(simulated("-Dsim.first=1", "-Dsim.seeds=1", "-Dsim.hours=0.25"))
        .contains("violating seeds    []");
  }

  /** Each JVM runs five seeds, so that it ends within its time limit on a busy machine. */
  @Tag("long")
  @ParameterizedTest(name = "from seed {0}")
  @ValueSource(ints = {2, 7, 12})
  void noPromiseIsBrokenUnderMoreKnownSeeds(int first) throws Exception {
    assertThat(simulated(OPTIMIZED, "-Dsim.first=" + first, "-Dsim.seeds=5", "-Dsim.hours=0.25"))
        .contains("violating seeds    []");
  }

  @Tag("long")
  @Test
  void noPromiseIsBrokenAmongMixedReleasesUnderMoreKnownSeeds() throws Exception {
    assertThat(simulated(MIXED, "-Dsim.first=2", "-Dsim.seeds=2", "-Dsim.hours=0.05"))
        .contains("violating seeds    []");
  }

  @Tag("long")
  @ParameterizedTest(name = "{1}")
  @CsvSource({
    "43, seven nodes with a small quota",
    "163, a provider denies a transaction that it has mined"
  })
  void noPromiseIsBrokenInRareCases(String seed, String situation) throws Exception {
    assertThat(simulated("-Dsim.first=" + seed, "-Dsim.seeds=1", "-Dsim.hours=0.25"))
        .as(situation)
        .contains("violating seeds    []");
  }

  @Tag("long")
  @Test
  void noPromiseIsBrokenUnderFreshSeeds() throws Exception {
    assertThat(simulated(OPTIMIZED, "-Dsim.seeds=3", "-Dsim.hours=0.25"))
        .contains("violating seeds    []");
    assertThat(simulated(MIXED, "-Dsim.seeds=3", "-Dsim.hours=0.05"))
        .contains("violating seeds    []");
  }

  @Test
  void noPromiseIsBrokenBesideNativeNodes() throws Exception {
    assertThat(simulated(MIXED, "-Dsim.first=2", "-Dsim.seeds=1", "-Dsim.hours=0.05"))
        .contains("violating seeds    []");
  }

  @Tag("soak")
  @Test
  void noPromiseIsBrokenInTwoHundredClustersWithNativeNodes() throws Exception {
    for (int i = 0; i < 10; i++) {
      assertThat(simulated(OPTIMIZED, MIXED, "-Dsim.seeds=20", "-Dsim.hours=0.05"))
          .contains("violating seeds    []");
    }
  }

  /** What is printed, whether or not a promise was broken. */
  private String simulated(String... options) throws IOException, InterruptedException {
    List<String> all = new ArrayList<>(List.of(options));
    all.add("-Xmx512m");
    Path printed = Files.createTempFile(directory, "printed", ".txt");
    java.lang.Process process =
        Jvm.of(all, SimulationMain.class)
            .redirectErrorStream(true)
            .redirectOutput(printed.toFile())
            .start();
    OrphanGuard.ofThisJvm().add(process.toHandle());
    if (!process.waitFor(10, TimeUnit.MINUTES)) {
      process.destroyForcibly();
      throw new AssertionError(
          "the simulation took over ten minutes: " + Files.readString(printed));
    }
    return Files.readString(printed);
  }
}
