package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.devnet.Capsules;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.Directories;
import io.novakms.http.BadInputContract;
import io.novakms.http.DirectRoutesContract;
import io.novakms.testing.ControlTool;
import io.novakms.testing.RawHttp;
import io.novakms.testing.TestApp;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;

/**
 * What each server does in its own way: it deploys the application, reads paths, headers and
 * bodies, serves files, health and JMX, logs, and ends. A subclass names a server and a JDK; the
 * server is started once for all tests, and stopped after the last, when its whole log is looked
 * at.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ServerContract
    implements OpeningContract,
        DirectRoutesContract,
        PublicRoutesContract,
        ConsoleContract,
        BadInputContract,
        AppRoutesContract,
        AuditContract,
        MaintenanceContract,
        CommandContract {
  /**
   * What servers log with a stack trace when they stop: Payara Server fails to unbind its own JMX
   * connector, can end Jersey after what Jersey needs for that, can begin a scheduled task when it
   * has ended what it traces tasks with, and can close a connection to which it still writes; and
   * WildFly runs no scheduled task any more.
   */
  private static final List<String> AT_A_STOP =
      List.of(
          "RMIConnectorStarter.stopAndUnexport",
          "Servlet.destroy() for servlet io.novakms.http.NovaKmsApplication",
          "java.lang.IllegalStateException: ServiceLocatorImpl(",
          "ContextSetupProviderImpl.setup",
          "Caused by: java.io.IOException: Locally closed",
          "as container is suspended");

  /** The race is rare. More traces than this would mean that a client can provoke it. */
  private static final int MAX_RACES_OF_UNDERTOW = 10;

  private final Optional<Path> javaHome;

  private final Function<ServerPlan, ServerUnderTest> driver;
  private SingleNode node;
  private FirstLook firstLook;
  private JsonNode opened;
  private TestApp app;
  private ControlTool control;
  private TestApp bystander;
  private JsonNode valueOfBystander;
  private JsonNode epochOfValue;
  private JsonNode storeBefore;

  /**
   * The tests on one server and one JDK.
   *
   * @param javaHome the JDK; empty where this machine has none, and the tests are skipped
   * @param driver makes the server
   */
  ServerContract(Optional<Path> javaHome, Function<ServerPlan, ServerUnderTest> driver) {
    this.javaHome = javaHome;
    this.driver = driver;
  }

  @BeforeAll
  void startAndOpen() {
    Assumptions.assumeTrue(
        javaHome.isPresent(), "no JDK newer than the one that runs the tests; see kms.jdk.newest");
    node = SingleNode.prepare(getClass().getSimpleName(), javaHome.get(), driver, settings());
    Polling.during(node, node.server()::start);
    node.awaitClosed("not_registered");
    firstLook = FirstLook.at(node);
    node.register();
    node.awaitServing();
    opened = node.json("/status");
    app = node.newApp("caller");
    bystander = node.newApp("bystander");
    control =
        ControlTool.compile(
            Directories.make(node.directory().resolve("control")),
            node.server().jmx().flatMap(JmxAddress::library));
  }

  @BeforeEach
  void serves() {
    node.awaitServing();
    app.forgetNonce();
    writeValueOfBystanderOncePerStart();
    storeBefore = appsAndValues(node.json("/status"));
  }

  /** The bad input names this key. Some tests restart the node, which has no journal. */
  private void writeValueOfBystanderOncePerStart() {
    JsonNode epoch = node.json("/status").at("/node/boot_epoch");
    if (!epoch.equals(epochOfValue)) {
      bystander.forgetNonce();
      bystander.call("PUT", TestApp.DATA, TestApp.value("k", "value"));
      valueOfBystander = readValueOfBystander();
      epochOfValue = epoch;
    }
  }

  @AfterAll
  void stopsInGoodOrderWithACleanLog() throws IOException {
    if (node == null) {
      return;
    }
    try {
      if (node.server().isRunning()) {
        if (node.server().stopsListeningFirst()) {
          Polling.during(node, node.server()::stop);
        } else {
          node.server().stop();
        }
      }
      assertThat(Files.readString(node.server().log(), StandardCharsets.ISO_8859_1))
          .contains("the node stops: ");
      assertThat(node.unprovokedComplaints()).noneMatch(SingleNode.UNEXPECTED);
      assertNoStackTraceIn(node.unprovokedLog());
      assertNothingSecretIn(node.server().log());
    } finally {
      node.close();
    }
  }

  /** Whatever clients send, or break off: else anyone could fill the disk. */
  private static void assertNoStackTraceIn(String log) {
    assertThat(traces(log))
        .filteredOn(ServerContract::isRaceOfUndertow)
        .hasSizeLessThanOrEqualTo(MAX_RACES_OF_UNDERTOW);
    assertThat(traces(log)).filteredOn(ServerContract::isExpiryDuringLoad).hasSizeLessThan(2);
    assertThat(traces(log))
        .filteredOn(entry -> !isRaceOfUndertow(entry) && !isExpiryDuringLoad(entry))
        .allMatch(entry -> AT_A_STOP.stream().anyMatch(entry::contains));
  }

  /**
   * Undertow can begin a pipelined request while another thread closes the connection and frees its
   * buffer. That happens before the node sees the request (docs/reference/servers.md).
   */
  private static boolean isRaceOfUndertow(String entry) {
    return entry.contains("UT000091")
        && entry.contains("io.undertow.server.protocol.http.HttpReadListener.run(")
        && !entry.contains("io.novakms");
  }

  /**
   * {@link CertificateContract} installs one certificate that lives for seconds. It can expire
   * after the node has checked it and before WildFly has loaded it, and WildFly then warns of it.
   */
  private static boolean isExpiryDuringLoad(String entry) {
    return entry.contains("WFLYELY00024")
        && entry.contains("CertificateExpiredException")
        && entry.contains("io.novakms.wiring.server.WildFlyBeans.reload(");
  }

  private static List<String> traces(String log) {
    return Stream.of(log.split("\n(?!\tat |Caused by: )"))
        .filter(entry -> entry.contains("\n\tat "))
        .toList();
  }

  private void assertNothingSecretIn(Path log) throws IOException {
    CapsuleIdentity tee = node.capsule().identity();
    assertThat(Files.readString(log, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT))
        .contains("cryptography: ")
        .doesNotContain(tee.walletPrivateKey().substring(2), Capsules.privateKey(tee))
        .doesNotContain(CertificateAuthority.PASSWORD);
  }

  @Override
  public SingleNode node() {
    return node;
  }

  @Override
  public FirstLook firstLook() {
    return firstLook;
  }

  @Override
  public JsonNode opened() {
    return opened;
  }

  /** What the node has in its environment beside the usual settings. */
  Map<String, String> settings() {
    return Map.of();
  }

  @Override
  public RawHttp http() {
    return node.rawHttp();
  }

  @Override
  public TestApp app() {
    return app;
  }

  @Test
  void http2IsOff() {
    assertThat(node.hostile().findsHttp2()).isFalse();
  }

  @Test
  void frontOnThisMachineIsServedInPlainHttp() {
    URI health = node.server().frontUrl().orElseThrow().resolve("/health");

    assertThat(node.get(health))
        .hasValueSatisfying(it -> assertThat(it.statusCode()).isEqualTo(200));
  }

  @Override
  public ControlTool controlTool() {
    return control;
  }

  @Override
  public void assertNothingChanged() {
    JsonNode status = node.json("/status");
    assertThat(status.at("/node/service_available").asBoolean()).isTrue();
    assertThat(appsAndValues(status)).isEqualTo(storeBefore);
    assertThat(readValueOfBystander()).isEqualTo(valueOfBystander);
  }

  /** Returns the value with its version, which any write changes. */
  private JsonNode readValueOfBystander() {
    bystander.forgetNonce();
    return bystander.read(TestApp.DATA + "/k");
  }

  /** Leaves out the size, which grows when a tick stores the use of an earlier test's keys. */
  private static JsonNode appsAndValues(JsonNode status) {
    return status.withObject("/data_store").deepCopy().without("total_bytes");
  }
}
