package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.Fleet.Calls;
import io.novakms.simulation.Fleet.Instance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The table of tested sizes in {@code docs/guide/operate.md}. */
@Tag("ci")
class FleetTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration TICK = Duration.ofSeconds(24);
  private static final Duration RENEWAL = TICK.multipliedBy(5);
  private static final Duration GRACE = Duration.ofHours(1);
  private static final int CALLS_A_SECOND = 25;
  private static final int CALLS_A_TICK = 3;

  @AutoClose private Fleet fleet;

  @Test
  void thousandInstancesArriveInAMinuteAndAreKnownEverywhereTwoTicksLater() {
    fleet = new Fleet(3, CALLS_A_SECOND, GRACE);
    List<Instance> instances = fleet.register(1_000);

    assertArrive(instances, Duration.ofSeconds(5));

    fleet.provider().silence(Long.MAX_VALUE);
    fleet.cluster().pass(MINUTE.multipliedBy(2));
    assertServedAt(fleet.cluster().machines().get(0), instances);
  }

  @Tag("long")
  @Test
  void nineMembersNeedAboutThreeCallsForEachNewInstance() {
    fleet = new Fleet(9, 3 * CALLS_A_SECOND, GRACE);

    assertArrive(fleet.register(1_000), Duration.ofSeconds(5));
  }

  @Test
  void loneInstancesWaitOnlyForTheirOwnReading() {
    fleet = new Fleet(3, CALLS_A_SECOND, GRACE);

    for (Instance instance : fleet.register(5)) {
      assertThat(fleet.call(List.of(instance), SECOND).longest())
          .isLessThan(Duration.ofMillis(500));
      fleet.cluster().pass(SECOND);
    }
  }

  @Tag("long")
  @Test
  void callsADayGrowWithoutAStep() {
    fleet = new Fleet(3, CALLS_A_SECOND, GRACE);
    List<Instance> active = new ArrayList<>();

    double at100 = callsADay(active, 100);
    double at500 = callsADay(active, 400);
    double at600 = callsADay(active, 100);
    double at1000 = callsADay(active, 400);

    assertThat(at100).isLessThan(17_000);
    assertThat(at500).isLessThan(37_000);
    assertThat(at600 / at500).isLessThan(1.2);
    assertThat(at1000).isLessThan(60_000);
  }

  @Test
  void permissionsAreRenewedTogetherWithoutAGracePeriod() {
    fleet = new Fleet(3, CALLS_A_SECOND, Duration.ZERO);

    assertThat(callsADay(new ArrayList<>(), 100)).isLessThan(17_000);
  }

  @Test
  void rollingRestartDuringArrivalsFailsNoCall() {
    fleet = new Fleet(3, CALLS_A_SECOND, GRACE);
    List<Instance> established = fleet.register(100);
    List<Instance> arriving = fleet.register(200);
    fleet.call(established, TICK);
    List<Calls> all = new ArrayList<>(List.of(fleet.begin(arriving, MINUTE)));

    for (Machine node : fleet.cluster().machines()) {
      node.kill();
      all.add(fleet.begin(established, TICK));
      fleet.cluster().pass(SECOND.multipliedBy(10));
      node.start();
      fleet.cluster().awaitServing(node);
    }

    fleet.cluster().nodes().becomes(() -> all.stream().allMatch(Calls::areDone));
    assertThat(all).allSatisfy(calls -> assertThat(calls.statuses()).containsOnly(200));
  }

  @Test
  void hundredUnregisteredInstancesDelayNoRegisteredOneByMoreThanTwoSeconds() {
    fleet = new Fleet(3, CALLS_A_SECOND, GRACE);
    List<Instance> arriving = fleet.register(30);
    List<Instance> unregistered = fleet.unregistered(100);
    Duration retry = SECOND.multipliedBy(3);
    Calls registered = fleet.begin(arriving, MINUTE.plus(TICK));

    for (int started = 20; !registered.areDone(); started = Math.min(started + 20, 100)) {
      fleet.begin(unregistered.subList(0, started), retry);
      fleet.cluster().pass(retry);
    }

    assertThat(registered.statuses()).containsOnly(200);
    // A reading takes up to half a second without them.
    assertThat(registered.longest()).isLessThan(Duration.ofMillis(2_500));
  }

  @Test
  void nodeReportsThatItsProvidersLimitRefusesInstances() {
    fleet = new Fleet(3, CALLS_A_SECOND, GRACE);
    Machine node = fleet.cluster().machines().get(0);
    List<Instance> instances = fleet.register(30);
    fleet.provider().host(3);

    fleet.begin(instances, SECOND);
    fleet.cluster().pass(SECOND.multipliedBy(10));
    assertThat(findings(node)).contains("lookups_failing");

    fleet.provider().host(CALLS_A_SECOND);
    fleet.cluster().pass(MINUTE.multipliedBy(2));
    assertThat(findings(node)).doesNotContain("lookups_failing");
  }

  private List<String> findings(Machine node) {
    return fleet.cluster().status(node).at("/node/findings").findValuesAsString("code");
  }

  private void assertArrive(List<Instance> instances, Duration within) {
    long before = fleet.provider().calls();
    long start = fleet.cluster().nodes().now();

    Calls calls = fleet.call(instances, MINUTE);
    fleet.cluster().pass(TICK.multipliedBy(2));

    long ticks = (fleet.cluster().nodes().now() - start) / TICK.toNanos();
    long idle = CALLS_A_TICK * ticks * fleet.cluster().machines().size();
    double each = (double) (fleet.provider().calls() - before - idle) / instances.size();
    assertThat(calls.statuses()).containsOnly(200);
    assertThat(calls.longest()).isLessThan(within);
    assertThat(each).as("calls of all members for each instance").isLessThan(3.05);
  }

  private void assertServedAt(Machine node, List<Instance> instances) {
    for (Instance instance : instances) {
      CompletableFuture<Integer> status = fleet.send(instance, node);
      fleet.cluster().pass(Duration.ofMillis(100));
      assertThat(status).isCompletedWithValue(200);
    }
  }

  /** Adds instances, and returns one node's calls while each instance calls every four minutes. */
  private double callsADay(List<Instance> active, int more) {
    List<Instance> added = fleet.register(more);
    active.addAll(added);
    fleet.call(added, MINUTE);
    fleet.cluster().pass(RENEWAL);
    Duration measured = RENEWAL.multipliedBy(2);
    long before = fleet.provider().calls();

    Calls calls = fleet.begin(active, measured.minus(SECOND));
    fleet.cluster().pass(measured);

    assertThat(calls.areDone()).isTrue();
    assertThat(calls.statuses()).containsOnly(200);
    return (fleet.provider().calls() - before) / 3.0 * Duration.ofDays(1).dividedBy(measured);
  }
}
