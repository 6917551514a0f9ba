package io.novakms.admin;

import static io.novakms.admin.Shown.BOOLEAN;
import static io.novakms.admin.Shown.INTEGER;
import static io.novakms.admin.Shown.LONG;
import static io.novakms.admin.Shown.SECONDS;
import static io.novakms.admin.Shown.STRING;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.ControlTool;
import io.novakms.testing.ControlTool.Run;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import javax.management.MBeanOperationInfo;
import javax.management.MBeanServer;
import javax.management.MBeanServerFactory;
import javax.management.openmbean.OpenMBeanOperationInfoSupport;
import javax.management.openmbean.OpenMBeanParameterInfo;
import javax.management.openmbean.OpenMBeanParameterInfoSupport;
import javax.management.openmbean.SimpleType;
import javax.management.remote.JMXConnectorServer;
import javax.management.remote.JMXConnectorServerFactory;
import javax.management.remote.JMXServiceURL;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tool for shells at a node of the first release, which tells less and can do less. */
@Tag("ci")
class FormerNodeControlTest {
  private static final Shown<Object> STORE =
      new Fields<>()
          .with("namespaces", number(1))
          .with("keys", number(3))
          .with("tombstones", number(0))
          .with("bytes", number(200))
          .as("StoreData");
  private static final Shown<Object> STEP =
      new Fields<>()
          .with("step", text("discover"))
          .with("outcome", text("ok"))
          .with("millis", number(3))
          .with("detail", text(""))
          .as("StepData");
  private static final Shown<Object> TICK =
      new Fields<>()
          .with("number", number(7))
          .with("startedAt", text("2026-01-01T00:00:00Z"))
          .with("steps", one(STEP))
          .as("TickData");
  private static final Shown<Object> PEER =
      new Fields<>()
          .with("wallet", text("0x01"))
          .with("url", text("https://b.example"))
          .with("connection", text("available"))
          .with("lag", number(0))
          .as("PeerData");
  private static final Shown<Object> DELIVERY =
      new Fields<>()
          .with("complete", BOOLEAN.of(any -> false))
          .with("requestsEnded", BOOLEAN.of(any -> true))
          .with("peers", INTEGER.of(any -> 1))
          .with("lacking", one(text("0x01: down")))
          .with("summary", text("1 of 1 other nodes are not known to have everything"))
          .as("DeliveryData");

  @TempDir static Path directory;

  private static ControlTool tool;

  @AutoClose("stop")
  private static JMXConnectorServer connector;

  @BeforeAll
  static void start() throws Exception {
    tool = ControlTool.compile(directory, Optional.empty());
    MBeanServer server = MBeanServerFactory.newMBeanServer();
    server.registerMBean(formerNode(), Registration.NAME);
    connector =
        JMXConnectorServerFactory.newJMXConnectorServer(
            new JMXServiceURL("service:jmx:rmi://"), null, server);
    connector.start();
  }

  @Test
  void whatItDoesNotTellIsUnknown() {
    Run run = run("status");

    assertThat(run.printed())
        .contains("gate     open, lease 40.0 s", "store    3 values of 1 apps, 200 bytes")
        .contains("absence  unknown", "writes   unknown", "journal  unknown")
        .contains("tick     7 at", "peers    1", "0x01  available    lag 0")
        .doesNotContain("Exception", "null");
    assertThat(run.exit()).isZero();
  }

  @Test
  void itIsDrainedAndPushed() {
    Run drained = run("drain", "5");
    assertThat(drained.printed())
        .contains("1 of 1 other nodes are not known", "took     unknown", "missing  0x01: down")
        .endsWith("the gate is closed until resume, or a restart");
    assertThat(drained.exit()).isEqualTo(1);

    assertThat(run("push").printed()).contains("missing  0x01: down").doesNotContain("Exception");
  }

  @Test
  void whatItCanNotDoIsReported() {
    assertThat(run("backup"))
        .isEqualTo(new Run(2, "the version that this node runs has no such operation"));
    assertThat(run("lost", "awaited").exit()).isEqualTo(2);
  }

  private static Run run(String... command) {
    List<String> line = new ArrayList<>(List.of("--url", connector.getAddress().toString()));
    line.addAll(List.of(command));
    return tool.run(Map.of(), line.toArray(String[]::new));
  }

  /** What JMX shows of a node of commit f8079c2, as far as the tool reads it. */
  private static OpenBean<Object> formerNode() {
    OpenBean<Object> node = new OpenBean<>("a node", Object::new);
    BiConsumer<String, Shown<Object>> shows = (name, value) -> node.attribute(name, name).is(value);
    shows.accept("Serving", BOOLEAN.of(any -> true));
    shows.accept("LeaseLeftSeconds", SECONDS.of(any -> Duration.ofSeconds(40)));
    shows.accept("Since", text("2026-01-01T00:00:00Z"));
    shows.accept("Wallet", text("0x02"));
    shows.accept("Url", text("https://kms.example"));
    shows.accept("Version", text("1.0-SNAPSHOT"));
    shows.accept("SecretState", text("synced"));
    shows.accept("ChainBlock", number(12));
    shows.accept("ChainReadAgeSeconds", SECONDS.of(any -> Duration.ofMillis(1500)));
    shows.accept("Store", STORE);
    shows.accept("LastTick", TICK);
    shows.accept("Peers", one(PEER));
    shows.accept("RejectedInstances", Shown.all(STRING).of(any -> List.of()));
    addDelivery(node, "pushNow");
    var seconds = new OpenMBeanParameterInfoSupport("seconds", "at most", SimpleType.INTEGER);
    addDelivery(node, "drain", seconds);
    return node;
  }

  private static Shown<Object> text(String text) {
    return STRING.of(any -> text);
  }

  private static Shown<Object> number(long number) {
    return LONG.of(any -> number);
  }

  private static Shown<Object> one(Shown<Object> element) {
    return Shown.all(element).of(any -> List.of(any));
  }

  private static void addDelivery(
      OpenBean<?> node, String name, OpenMBeanParameterInfo... parameters) {
    node.operation(
        new OpenMBeanOperationInfoSupport(
            name, name, parameters, DELIVERY.type(), MBeanOperationInfo.ACTION),
        any -> DELIVERY.value().apply(""));
  }
}
