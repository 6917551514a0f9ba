package io.novakms.hostile;

import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.testing.JvmProcess;
import io.novakms.testing.TestApp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import tools.jackson.databind.JsonNode;

/**
 * However long an attack goes on, an app is answered as soon as before, ticks go on, peers
 * replicate, and no probe fails; and when it is over, the server holds no more than it did.
 */
public interface LongAttackContract extends AttackedServer {
  /** How long each attack goes on. */
  Duration LONG = Duration.ofSeconds(Integer.getInteger("kms.attack.seconds", 120));

  /** Ticks come each second, but for those that a loaded machine holds up. */
  Duration TICK = Duration.ofSeconds(5);

  /** The server's process. */
  JvmProcess process();

  /** The number of the last tick. */
  long lastTick();

  /** The attacks of this server after which it holds no more than before. */
  default Map<String, Function<HostileClient, Attack>> attacksThatLeaveNothing() {
    return attacksHere();
  }

  /** Has this server and a peer hold a write of each other, where there is a peer. */
  default void replicate() {}

  /**
   * For two minutes of each attack the app's 99th percentile stays under a second, or ten times
   * what it is without one. Prints what was measured.
   */
  @Tag("soak")
  @TestFactory
  default Stream<DynamicTest> nodeGoesOnAsBeforeForAsLongAsAnAttackDoes() {
    Duration quiet = percentile(Duration.ofSeconds(10));
    System.out.printf("%s: p99 without an attack: %d ms%n", name(), quiet.toMillis());
    Duration limit = max(Duration.ofSeconds(1), quiet.multipliedBy(10));
    Held before = Held.by(process());
    return attacksThatLeaveNothing().entrySet().stream()
        .map(
            attack ->
                DynamicTest.dynamicTest(
                    attack.getKey(),
                    () -> {
                      Duration p99 = percentileUnder(attack.getValue());
                      System.out.printf(
                          "%s: %s: p99: %d ms%n", name(), attack.getKey(), p99.toMillis());
                      assertThat(p99).isLessThan(limit);
                      before.awaitAgainOf(process());
                    }));
  }

  private String name() {
    return getClass().getSimpleName();
  }

  private Duration percentileUnder(Function<HostileClient, Attack> attack) {
    app().forgetNonce();
    long ticks = lastTick();
    try (Attack goesOn = attack.apply(hostile())) {
      Duration p99 = percentile(LONG);
      assertThat(goesOn.isUnderWay()).isTrue();
      assertThat(lastTick() - ticks).as("ticks").isGreaterThan(LONG.dividedBy(TICK));
      return p99;
    }
  }

  /** The 99th percentile of what the app waits for an answer, for {@code time}. */
  private Duration percentile(Duration time) {
    List<Duration> waited = new ArrayList<>();
    long end = System.nanoTime() + time.toNanos();
    while (System.nanoTime() < end) {
      long start = System.nanoTime();
      answered(app(), () -> app().send("POST", TestApp.DERIVE, object().put("path", "a/b")));
      waited.add(Duration.ofNanos(System.nanoTime() - start));
      assertThat(live()).isEqualTo(200);
      replicate();
    }
    Collections.sort(waited);
    return waited.get((waited.size() * 99 - 1) / 100);
  }

  /** What {@code app} is answered in the end: where it is told to try again, it does. */
  static JsonNode answered(TestApp app, Callable<TestApp.Exchange> request) {
    return app.open(
        await()
            .pollDelay(Duration.ZERO)
            .until(request, exchange -> exchange.answer().status() != 503));
  }

  private static Duration max(Duration one, Duration other) {
    return one.compareTo(other) >= 0 ? one : other;
  }
}
