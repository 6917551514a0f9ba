package io.novakms.acceptance;

import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.config.KmsConfig;
import io.novakms.testing.BuiltWar;
import io.novakms.testing.JvmProcess;
import io.novakms.testing.TestApp;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.management.JMException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that keeps running while its administrator deploys the node again and again. */
@Tag("long")
class RedeploymentIT {
  private static final int REDEPLOYMENTS = 10;

  /** The libraries' idle threads end after a minute. */
  private static final Duration IDLE_THREADS_ENDED = Duration.ofMinutes(4);

  @AutoClose private SingleNode node;
  private TestApp app;

  @Test
  void wildFlyKeepsOneCopyOfTheNode() {
    start("WildFly", WildFly::new);

    assertRedeploymentsLeaveOneCopy();
  }

  @Test
  void payaraKeepsOneCopyOfTheNode() throws IOException, JMException {
    start("Payara", PayaraServer::new);

    assertSecondCopyLeavesTheFirstAsItWas((PayaraServer) node.server());
    assertRedeploymentsLeaveOneCopy();
    assertOtherContextRootCausesAWarning((PayaraServer) node.server());
  }

  private void start(String name, Function<ServerPlan, ServerUnderTest> driver) {
    node = SingleNode.prepare("RedeploymentIT-" + name, Jdks.ofThisTest(), driver);
    node.server().start();
    node.register();
    node.awaitServing();
    app = node.newApp("caller");
    app.call("PUT", DATA, value("key", "value"));
  }

  private void assertSecondCopyLeavesTheFirstAsItWas(PayaraServer server)
      throws IOException, JMException {
    String epoch = node.json("/status").at("/node/boot_epoch").asString();

    server.manage("deploy", "--name", "copy", "--contextroot", "/copy", BuiltWar.path().toString());
    server.manage("undeploy", "copy");

    assertThat(server.complaints()).anyMatch(line -> line.contains("already runs a node"));
    assertThat(node.get("/health").statusCode()).isEqualTo(200);
    assertThat(node.health("ready")).isEqualTo(200);
    JmxAddress jmx = server.jmx().orElseThrow();
    try (JmxNode operator = JmxNode.connect(jmx, Optional.of(jmx.operator()))) {
      await()
          .atMost(SingleNode.SOON)
          .ignoreExceptions()
          .until(() -> epoch.equals(operator.get("BootEpoch")));
    }
  }

  private static void assertOtherContextRootCausesAWarning(PayaraServer server) {
    Supplier<String> logged = server.logFromNow();

    server.manage("undeploy", "nova-kms");
    server.manage("deploy", "--contextroot", "/kms", BuiltWar.path().toString());

    await()
        .atMost(SingleNode.SOON)
        .untilAsserted(() -> assertThat(logged.get()).contains("has the context root /kms"));
  }

  private void assertRedeploymentsLeaveOneCopy() {
    JvmProcess server = new JvmProcess(node.server().process().orElseThrow().pid());
    long threadsBefore = threadsOfTheNode(server);

    // The first fails while the settings are read, and the second while the node is built.
    assertThat(node.server().failToDeployWith("KMS_WRITE_CONCERN", "most")).contains("'most'");
    Supplier<String> logged = node.server().logFromNow();
    node.server().failToDeployWith("KMS_DATA_DIR", "/proc/none");
    assertThat(logged.get()).contains("KMS_DATA_DIR can't be used");
    assertThat(node.health("ready")).isEqualTo(503);
    for (int i = 0; i < REDEPLOYMENTS; i++) {
      redeployAndUse();
    }

    assertThat(server.threadDump()).containsOnlyOnce("\"Native reference cleanup thread\"");
    await()
        .atMost(IDLE_THREADS_ENDED)
        .pollInterval(Duration.ofSeconds(20))
        .untilAsserted(
            () -> {
              assertThat(server.copiesOf(KmsConfig.class)).as("class loaders").isOne();
              assertThat(threadsOfTheNode(server)).isLessThan(2 * threadsBefore);
            });
    assertThat(node.health("ready")).isEqualTo(200);
  }

  private void redeployAndUse() {
    Supplier<String> logged = node.server().logFromNow();
    node.server().redeploy();
    // The only node has lost its secret, so the owner allows a new one.
    node.awaitClosed("secret_lost");
    node.chain().resetMasterSecretHash();
    node.awaitServing();
    app.forgetNonce();
    app.call("PUT", DATA, value("key", "value"));
    assertThat(logged.get()).containsPattern("cryptography: .*Corretto.*libsecp256k1");
  }

  private static long threadsOfTheNode(JvmProcess server) {
    return server
        .threadDump()
        .lines()
        .filter(line -> line.matches("\"(nova-kms|Ok|Native reference|.*ManagedThreadFactory).*"))
        .count();
  }
}
