package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.DevChain;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.testing.Browser;
import io.novakms.testing.PlainServer;
import io.novakms.testing.TestCustodians;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Performs the steps of a server's page in {@code docs/guide} in its administration console, in
 * Chromium. The screenshots go to {@code target/console}; copy them to {@code docs/images} when a
 * console has changed.
 */
@Tag("long")
abstract class AdminConsoleGuide {
  static final String PASSWORD_SETTING = "KMS_KEYSTORE_PASSWORD";
  static final String PASSWORD = "opens-the-node-keys";

  /** A setting without which the deployment fails. */
  private static final String SET_IN_CONSOLE = "KMS_APP_ID";

  @AutoClose final Browser browser = Browser.start();
  final ConsoleUser user = new ConsoleUser(browser);
  @AutoClose SingleNode node;

  private final Map<String, String> settings = new TreeMap<>();
  private ServerPlan plan;

  /** Installs and configures the server, which gets the plan's settings in its environment. */
  abstract ServerUnderTest install(ServerPlan withEnvironment);

  /** Starts the server without the node, and signs in. */
  abstract void signIn();

  /** Adds system properties, or changes their values. */
  abstract void setProperties(Map<String, String> properties);

  /** Gives the node {@link #PASSWORD} in the safe way. */
  abstract void setPassword();

  /** Gives the node a {@code KMS_CUSTODIANS} of many kilobytes. */
  void setCustodians(String custodians) {
    setProperties(Map.of("KMS_CUSTODIANS", custodians));
  }

  abstract void deploy(Path war);

  /** Returns the text of the gate's health check, as the operator sees it now. */
  abstract String gateCheck();

  abstract void replace(Path war);

  abstract void setEnabled(boolean isEnabled);

  /** Performs the steps that only this server's page has, on a node that serves. */
  abstract void ownSteps();

  /** Saves the part of the current page that the guide shows of {@code step}, if any. */
  abstract void screenshot(String step);

  abstract Path configurationFile();

  @AfterEach
  void keepTheLastPage() {
    browser.screenshot(getClass().getSimpleName() + "-end");
  }

  @Test
  void everyDocumentedStepWorks() throws IOException, GeneralSecurityException {
    node = SingleNode.prepare(getClass().getSimpleName(), Jdks.ofThisTest(), this::withoutSettings);
    signIn();
    setProperties(settings);
    setPassword();

    deploy(plan.war());
    soon(() -> assertThat(gateCheck()).contains("DOWN", "not_registered", "stopped at discover"));
    register();
    soon(() -> assertThat(gateCheck()).contains("UP", "succeeded"));
    assertPasswordIsUsedAndNotStored();

    new LiveChanges(node, plan, this::setProperties)
        .perform(() -> node.newApp("shop", wallet(), publicKey()));
    screenshot("settings");
    drain();
    resume();
    ownSteps();

    drain();
    replaceWhileDrained();
    resume();
    String custodians = TestCustodians.fiveHybridKeys();
    setCustodians(custodians);
    setProperties(Map.of("KMS_CUSTODY_THRESHOLD", "3"));
    disableAndEnable();
    soon(() -> assertThat(statusOf("/custody")).isEqualTo(200));
    assertThat(TestCustodians.keysIn(node.get("/custody").body())).isEqualTo(custodians);
    assertThat(node.server().complaints())
        .noneMatch(line -> line.matches("(?s).*(not a setting|set up without|HEALTH CHECKS).*"));
  }

  /** Waits until {@code assertion} holds. */
  static void soon(ThrowingRunnable assertion) {
    await().atMost(SingleNode.SOON).pollInSameThread().untilAsserted(assertion);
  }

  /** Returns the status with which the node's port answers; 0 if it is closed. */
  final int statusOf(String path) {
    URI url = URI.create(node.server().url() + path);
    return node.get(url).map(HttpResponse::statusCode).orElse(0);
  }

  private ServerUnderTest withoutSettings(ServerPlan usual) {
    Map<String, String> environment = new HashMap<>(usual.settings());
    environment.putAll(PlainServer.settings(usual.file("node.p12"), Map.of()));
    // The guide's steps set it.
    environment.remove(PASSWORD_SETTING);
    // The only node has no journal, and must open by itself after each deployment.
    environment.put("KMS_EMPTY_START", "accept");
    environment.putAll(LiveChanges.initialSettings());
    settings.put(SET_IN_CONSOLE, environment.remove(SET_IN_CONSOLE));
    plan =
        new ServerPlan(usual.javaHome(), usual.directory(), usual.war(), usual.tls(), environment);
    return install(plan);
  }

  private Wallet wallet() {
    return Wallet.parse(node.json("/status").at("/node/tee_wallet").asString());
  }

  private TeePublicKey publicKey() {
    return TeePublicKey.parse(node.json("/status").at("/node/tee_pubkey").asString());
  }

  private void register() {
    Wallet wallet = wallet();
    byte[] key = publicKey().spki();
    DevChain chain = node.chain();
    chain.fund(wallet, DevChain.ONE_ETHER);
    chain.registerInstance(
        chain.kmsAppId(),
        DevChain.FIRST_VERSION,
        DevChain.NewInstance.verified(wallet, node.server().url().toString(), key));
  }

  private void assertPasswordIsUsedAndNotStored() throws IOException, GeneralSecurityException {
    assertThat(KeyStore.getInstance(plan.file("node.p12").toFile(), PASSWORD.toCharArray()).size())
        .isPositive();
    for (Path file : List.of(configurationFile(), node.server().log())) {
      assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)).doesNotContain(PASSWORD);
    }
  }

  private void drain() {
    setProperties(Map.of("KMS_DRAIN", "true"));
    screenshot("drain");
    soon(() -> assertThat(gateCheck()).contains("DOWN", "drained", "complete"));
    screenshot("health");
    assertThat(node.health("ready")).isEqualTo(503);
    assertThat(node.health("live")).isEqualTo(200);
  }

  private void resume() {
    setProperties(Map.of("KMS_DRAIN", "false"));
    soon(() -> assertThat(node.health("ready")).isEqualTo(200));
    soon(
        () ->
            assertThat(node.server().auditLines())
                .anyMatch(line -> line.contains("admin.resume") && line.contains("KMS_DRAIN")));
  }

  private void replaceWhileDrained() {
    String epoch = node.json("/status").at("/node/boot_epoch").asString();
    Supplier<String> logged = node.server().logFromNow();

    Polling.during(
        node,
        () -> {
          replace(plan.war());
          soon(
              () ->
                  assertThat(node.json("/status").at("/node/boot_epoch").asString())
                      .isNotEqualTo(epoch));
        });

    node.awaitClosed("drained");
    assertThat(logged.get()).doesNotContain("gate open");
  }

  private void disableAndEnable() {
    setEnabled(false);
    screenshot("deployment");
    soon(() -> assertThat(statusOf("/status")).isIn(0, 503));
    assertThat(statusOf("/kms/data/wallet")).isIn(0, 503);
    assertThat(node.health("ready")).isEqualTo(503);

    setEnabled(true);
    node.awaitServing();
    soon(() -> assertThat(node.health("ready")).isEqualTo(200));
  }
}
