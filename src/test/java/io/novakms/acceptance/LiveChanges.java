package io.novakms.acceptance;

import static io.novakms.acceptance.AdminConsoleGuide.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.novakms.testing.TestApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.web3j.crypto.Credentials;

/**
 * Makes the changes that a server's page lists under "Change a setting", while an app works. Each
 * must take effect within three ticks, and no request of that app may fail.
 *
 * @param console sets system properties in the server's console
 */
record LiveChanges(SingleNode node, ServerPlan plan, Consumer<Map<String, String>> console) {
  private static final String LEAVER = "5a".repeat(32);
  private static final String COLLEAGUE = "6b".repeat(32);
  private static final String DEBUG_LINE = "tick [0-9,]+ finished";
  private static final byte[] VALUE = new byte[300_000];

  /** Returns the settings with which the node has to start. */
  static Map<String, String> initialSettings() {
    return Map.of(
        "MAX_APP_STORAGE_BYTES", "512k",
        "MAX_KV_VALUE_SIZE_BYTES", "400k",
        "KMS_OPERATORS", address(LEAVER) + "," + address(COLLEAGUE));
  }

  /** Makes all changes. {@code newApp} registers an app that can call the node. */
  void perform(Supplier<TestApp> newApp) throws IOException {
    TestApp busy = newApp.get();
    TestApp full = newApp.get();
    soon(() -> assertThat(put(full, "first")).isEqualTo(200));
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<Void> load = CompletableFuture.runAsync(() -> writeUntil(isOver, busy));
    try {
      quotaRises(full);
      operatorLosesAccess();
      debugLinesBeginAndEnd();
    } finally {
      isOver.set(true);
    }
    assertThat(load).succeedsWithin(SingleNode.SOON);
  }

  private static void writeUntil(AtomicBoolean isOver, TestApp app) {
    await()
        .atMost(SingleNode.SOON.multipliedBy(5))
        .pollInSameThread()
        .until(
            () -> {
              app.call("PUT", TestApp.DATA, TestApp.value("load", "a value"));
              return isOver.get();
            });
  }

  private void quotaRises(TestApp app) {
    assertThat(put(app, "second")).isEqualTo(507);
    change("MAX_APP_STORAGE_BYTES", "64MB");
    assertThat(put(app, "second")).isEqualTo(200);
  }

  private void operatorLosesAccess() throws IOException {
    assertThat(statusFor(LEAVER)).containsPattern("gate +open");
    change("KMS_OPERATORS", address(COLLEAGUE));
    assertThatIllegalStateException()
        .isThrownBy(() -> statusFor(LEAVER))
        .withMessageContaining("is not in KMS_OPERATORS");
    assertThat(statusFor(COLLEAGUE)).containsPattern("gate +open");
  }

  private void debugLinesBeginAndEnd() {
    assertThat(logOfTheNextTicks()).doesNotContainPattern(DEBUG_LINE);
    change("KMS_LOG_LEVELS", "io.novakms=DEBUG");
    Supplier<String> logged = node.server().logFromNow();
    soon(() -> assertThat(logged.get()).containsPattern(DEBUG_LINE));
    change("KMS_LOG_LEVELS", "io.novakms=INFO");
    // A line may have been under way at the change.
    logOfTheNextTicks();
    assertThat(logOfTheNextTicks()).doesNotContainPattern(DEBUG_LINE);
  }

  private void change(String name, String value) {
    Supplier<String> logged = node.server().logFromNow();
    console.accept(Map.of(name, value));
    long saved = ticks();
    Pattern applied = Pattern.compile("\\[tick (\\d+)] .*" + name + " changed");
    soon(() -> assertThat(logged.get()).containsPattern(applied));
    String tick = applied.matcher(logged.get()).results().findFirst().orElseThrow().group(1);
    assertThat(Long.parseLong(tick)).as(name).isLessThanOrEqualTo(saved + 3);
    soon(() -> assertThat(node.server().auditLines()).anyMatch(line -> line.contains(name)));
  }

  private String logOfTheNextTicks() {
    Supplier<String> logged = node.server().logFromNow();
    long start = ticks();
    soon(() -> assertThat(ticks()).isGreaterThan(start + 2));
    return logged.get();
  }

  private long ticks() {
    return node.json("/console/state").at("/ticks/last/number").asLong();
  }

  private String statusFor(String key) throws IOException {
    Path file = Files.writeString(plan.file("operator.key"), key);
    String command = plan.war().resolveSibling("bin/nova-kms").toString();
    String url = "--node=" + node.server().url();
    return Command.of(plan, command, "node", "status", "--unregistered", url, "--key=" + file)
        .with(Map.of("KMS_CA_FILE", node.authority().file().toString()))
        .run(SingleNode.SOON);
  }

  private static int put(TestApp app, String key) {
    return app.send("PUT", TestApp.DATA, TestApp.value(key, VALUE)).answer().status();
  }

  private static String address(String key) {
    return Credentials.create(key).getAddress();
  }
}
