package io.novakms.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.novakms.auth.CallerKind;
import io.novakms.config.KmsConfig;
import io.novakms.node.ScriptedHeart;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import io.novakms.wiring.server.OpenPorts;
import io.novakms.wiring.server.ServerSupport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.eclipse.microprofile.health.HealthCheckResponse.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the checks say; the tests in {@code acceptance} show that servers ask them. */
class HealthChecksTest {
  private final ManualTime time = new ManualTime();
  private final Queue<Runnable> started = new ArrayDeque<>();
  private final ScriptedHeart heart =
      new ScriptedHeart(
          TestSettings.with(Map.of()).tick(), TestSecrets.verified(1), time, time, started::add);

  private final TestNode gated =
      new TestNode(TestSettings.with(Map.of()), time, time, Runnable::run);
  private final GateCheck gate = gated.graph.bean(GateCheck.class);
  private final FirstTickCheck firstTick = new FirstTickCheck(heart.heartbeat());
  private final HeartbeatCheck heartbeat = new HeartbeatCheck(heart.heartbeat(), gated.observer);

  @Test
  void isNotStartedUntilTheFirstTickHasEnded() {
    heart.heartbeat().beat();
    assertThat(firstTick.call().getStatus()).isEqualTo(Status.DOWN);

    started.remove().run();
    assertThat(firstTick.call().getStatus()).isEqualTo(Status.UP);
  }

  @Test
  void isReadyWhileTheGateIsOpenAndElseSaysWhyNot() {
    assertThat(gate.call().getStatus()).isEqualTo(Status.DOWN);
    assertThat(gateData())
        .containsEntry("reason", "starting")
        .containsEntry("detail", "no tick has finished yet")
        .containsEntry("tick", "none has ended yet");

    gated.heart.open();
    assertThat(gate.call().getStatus()).isEqualTo(Status.UP);

    time.advance(TestSettings.with(Map.of()).tick().lease());
    assertThat(gate.call().getStatus()).isEqualTo(Status.DOWN);
    assertThat(gateData()).containsEntry("reason", "lease_expired");
  }

  @Test
  void gateCheckShowsTheLatestTickAndThePeers() {
    gated.members(new TestCaller(CallerKind.PEER, gated).member());
    gated.heart.close();
    assertThat(gateData().get("tick")).asString().startsWith("stopped at discover, started 20");
    assertThat(gateData()).containsEntry("peers", "0 of 1 respond").doesNotContainKey("drain");

    gated.heart.open();
    gated.peersSay("{\"node\": {}}");

    assertThat(gateData().get("tick")).asString().startsWith("succeeded");
    assertThat(gateData()).containsEntry("peers", "1 of 1 respond");
  }

  @Test
  void gateCheckShowsWhetherADrainIsComplete() {
    gated.members();
    gated.heart.open();
    gated.maintenance.drain(Duration.ZERO);
    assertThat(gateData())
        .containsEntry("reason", "drained")
        .containsEntry("drain", "complete, but no other node has this node's data");

    gated.members(new TestCaller(CallerKind.PEER, gated).member());
    gated.maintenance.followDrain();

    assertThat(gateData())
        .containsEntry("drain", "in progress: 1 of 1 other nodes are not known to have everything");
  }

  private Map<String, Object> gateData() {
    return gate.call().getData().orElseThrow();
  }

  @Test
  void isNotReadyWhileItTakesNoWritesAndAnotherMemberDoes(@TempDir Path directory) {
    KmsConfig config = TestSettings.with(Map.of("KMS_DATA_DIR", directory.toString()));
    TestNode node = new TestNode(config, time, time, Runnable::run);
    node.members(new TestCaller(CallerKind.PEER, node).member());
    node.heart.open();
    WritesCheck writes = new WritesCheck(node.observer);
    assertThat(writes.call().getStatus()).isEqualTo(Status.UP);

    node.peersSay("{\"node\": {\"takes_writes\": true}}");

    assertThat(writes.call().getStatus()).isEqualTo(Status.DOWN);
    assertThat(writes.call().getData().orElseThrow()).containsEntry("journal", "not_open");
  }

  @Test
  void isReadyWithoutAJournal() {
    TestNode node = new TestNode(TestSettings.with(Map.of()), time, time, Runnable::run);
    node.members(new TestCaller(CallerKind.PEER, node).member());
    node.peersSay("{\"node\": {\"takes_writes\": true}}");

    assertThat(new WritesCheck(node.observer).call().getStatus()).isEqualTo(Status.UP);
  }

  @Test
  void isAliveThoughNotReady() {
    assertThat(heartbeat.call().getStatus()).isEqualTo(Status.UP);
    assertThat(gate.call().getStatus()).isEqualTo(Status.DOWN);
  }

  @Test
  void portsCountAsOpenUnlessTheServerSaysOtherwise() {
    OpenPorts closed =
        new OpenPorts() {
          @Override
          public Optional<String> problem() {
            return Optional.of("no_open_port");
          }
        };

    assertThat(new PortsCheck(new OpenPorts()).call().getStatus()).isEqualTo(Status.UP);
    assertThat(new PortsCheck(closed).call().getStatus()).isEqualTo(Status.DOWN);
  }

  @Test
  void serverThatLacksAnInternalMethodIsNotReady() {
    ServerSupport support = new ServerSupport();
    assertThat(new ServerSupportCheck(support).call().getStatus()).isEqualTo(Status.UP);

    support.reportMissing("Request.getConnection");

    assertThat(new ServerSupportCheck(support).call().getStatus()).isEqualTo(Status.DOWN);
  }

  /** Else the application is not deployed: a proxy is a subclass, made without what is injected. */
  @ParameterizedTest
  @ValueSource(
      classes = {
        CertificateCheck.class,
        ServerSupportCheck.class,
        FirstTickCheck.class,
        GateCheck.class,
        HeartbeatCheck.class,
        PortsCheck.class,
        AuditCheck.class,
        WritesCheck.class
      })
  void serverCanMakeAProxyOf(Class<?> check) {
    assertThat(check).isNotFinal();
    assertThatNoException().isThrownBy(() -> check.getConstructor().newInstance());
  }
}
