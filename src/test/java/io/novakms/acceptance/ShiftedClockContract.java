package io.novakms.acceptance;

import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.text;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.testing.TestApp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/** What a node does while its machine's wall clock is wrong. A subclass names the server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
abstract class ShiftedClockContract {
  private static final Duration MAX_SKEW = Duration.ofSeconds(10);
  private static final Duration STEP = Duration.ofMillis(250);
  private static final String MISSED = "the server's timer has missed its time";
  private static final String BEATS_AGAIN = "the server's timer fires again";

  private final Function<ServerPlan, ServerUnderTest> driver;
  private ShiftedClock clock;
  private SingleNode node;
  private TestApp app;

  ShiftedClockContract(Function<ServerPlan, ServerUnderTest> driver) {
    this.driver = driver;
  }

  @BeforeAll
  void startAndOpen() throws IOException {
    Optional<Path> library = ShiftedClock.library();
    Assumptions.assumeTrue(library.isPresent(), "no libfaketime on this machine");
    Path file = Files.createTempFile("shifted-clock", ".txt");
    clock = ShiftedClock.with(library.orElseThrow(), file);
    Map<String, String> others = new HashMap<>(clock.environment());
    others.put("MAX_CLOCK_SKEW_MS", Long.toString(MAX_SKEW.toMillis()));
    node = SingleNode.prepare(getClass().getSimpleName(), Jdks.ofThisTest(), driver, others);
    node.server().start();
    node.awaitClosed("not_registered");
    node.register();
    node.awaitServing();
    app = node.newApp("caller");
  }

  @BeforeEach
  void clockIsRight() {
    clock.set(Duration.ZERO);
    // A node that was only just too far off may open once more before it sees the new time.
    awaitTicks(3);
    node.awaitServing();
    app.forgetNonce();
  }

  @AfterAll
  void stop() {
    if (node != null) {
      node.close();
    }
  }

  /** One after the other: a server's timer waits for as long as the clock was set back. */
  @Test
  void clockThatIsSetStopsNoTickAndHasNothingForgotten() throws IOException {
    stepBack();
    stepAhead();
  }

  private void stepBack() throws IOException {
    app.call("PUT", DATA, value("before", "the step"));
    long missed = shown(MISSED);
    clock.set(Duration.ofSeconds(-30));

    node.awaitClosed("clock_skew");
    awaitDetail("behind the chain's blocks");
    await().atMost(SingleNode.SOON).until(() -> shown(MISSED) > missed);
    awaitTicks(3);
    assertThat(node.health("live")).isEqualTo(200);
    assertThat(node.health("ready")).isEqualTo(503);
    assertThat(shown(MISSED)).as("said once").isEqualTo(missed + 1);

    clock.set(Duration.ZERO);
    node.awaitServing();
    assertThat(text(app.read(DATA + "/before"))).isEqualTo("the step");
    await().atMost(SingleNode.SOON).until(() -> shown(MISSED) == shown(BEATS_AGAIN));
  }

  private void stepAhead() {
    app.call("PUT", DATA, value("brief", "still there").put("ttl_ms", 300_000));
    clock.set(Duration.ofMinutes(1));

    node.awaitClosed("clock_skew");
    awaitDetail("ahead of the chain's blocks");

    // Beyond CHAIN_MAX_AGE_SECONDS, the tick stops at the block before it compares the clocks.
    clock.set(Duration.ofMinutes(10));
    node.awaitClosed("chain_unreachable");
    awaitDetail("this node's clock is ahead");
    awaitTicks(5);
    assertThat(node.health("ready")).isEqualTo(503);
    assertThat(node.health("live")).isEqualTo(200);

    clock.set(Duration.ZERO);
    node.awaitServing();
    app.forgetNonce();
    assertThat(text(app.read(DATA + "/brief"))).isEqualTo("still there");
  }

  @Test
  void clockThatDriftsClosesTheNodeOnceItIsTooFarOff() {
    driftUntilClosed(1.25);
  }

  @Tag("soak")
  @Test
  void clockThatDriftsSlowlyClosesTheNodeOnceItIsTooFarOff() {
    driftUntilClosed(1.01);
  }

  private void driftUntilClosed(double rate) {
    long start = System.nanoTime();
    long third = lastTick() + 3;
    await()
        .atMost(SingleNode.SOON)
        .pollInterval(STEP)
        .until(() -> drifted(start, rate) && lastTick() >= third);
    assertThat(node.get("/health").statusCode()).as("a little off").isEqualTo(200);
    app.forgetNonce();
    app.call("PUT", DATA, value("while", "it drifts"));

    await()
        .atMost(Duration.ofSeconds((long) (4 * MAX_SKEW.toSeconds() / (rate - 1))))
        .pollInterval(STEP)
        .until(() -> drifted(start, rate) && reason().equals("clock_skew"));
    awaitDetail("ahead of the chain's blocks");
    // The bound that a block sets is looser at some ticks than at others, so one reading may be
    // less.
    await()
        .atMost(SingleNode.SOON)
        .until(() -> drifted(start, rate) && offset() > MAX_SKEW.toSeconds());
    assertThat(node.health("live")).isEqualTo(200);
  }

  /** Sets the clock to where one that runs {@code rate} times too fast since {@code start} is. */
  private boolean drifted(long start, double rate) {
    clock.set(Duration.ofNanos((long) ((System.nanoTime() - start) * (rate - 1))));
    return true;
  }

  /** A gate that closed for a step says at the next tick what the clock is held against. */
  private void awaitDetail(String words) {
    await().atMost(SingleNode.SOON).until(this::detail, detail -> detail.contains(words));
  }

  private void awaitTicks(int count) {
    long target = lastTick() + count;
    await().atMost(SingleNode.SOON).until(() -> lastTick() >= target);
  }

  private long lastTick() {
    return status().at("/last_tick/number").asLong();
  }

  private String reason() {
    return status().at("/node/reason").asString();
  }

  private String detail() {
    return status().at("/node/reason_detail").asString();
  }

  private double offset() {
    return node.get("/prometheus")
        .body()
        .lines()
        .filter(line -> line.startsWith("nova_kms_clock_offset_seconds "))
        .mapToDouble(line -> Double.parseDouble(line.split(" ")[1]))
        .findFirst()
        .orElseThrow();
  }

  private JsonNode status() {
    return node.json("/status");
  }

  /** How often the log says {@code words}. */
  private long shown(String words) throws IOException {
    return Files.readString(node.server().log(), StandardCharsets.ISO_8859_1)
        .lines()
        .filter(line -> line.contains(words))
        .count();
  }
}
