package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.FreePorts;
import io.novakms.testing.BuiltWar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node on an instance of a deployment group, set up by {@code configure.sh --target}. */
@Tag("long")
class PayaraInstanceIT {
  private static final String INSTANCE = "kms1";
  private static final List<String> PORTS =
      List.of(
          "ASADMIN_LISTENER_PORT",
          "HTTP_LISTENER_PORT",
          "HTTP_SSL_LISTENER_PORT",
          "IIOP_LISTENER_PORT",
          "IIOP_SSL_LISTENER_PORT",
          "IIOP_SSL_MUTUALAUTH_PORT",
          "JMS_PROVIDER_PORT",
          "JMX_SYSTEM_CONNECTOR_PORT");

  @AutoClose
  private final SingleNode node =
      SingleNode.prepare(
          "PayaraInstanceIT", Jdks.ofThisTest(), plan -> new PayaraServer(plan, false));

  private final PayaraServer domain = (PayaraServer) node.server();

  @AutoClose("destroyForcibly")
  private ProcessHandle instance;

  @Test
  void nodeServesOnTheInstanceAndMissesNothing() throws IOException {
    domain.boot();
    createInstance();
    assertThatThrownBy(() -> domain.configure("group")).hasMessageContaining("no instance 'group'");

    domain.configure(INSTANCE);
    domain.configure(INSTANCE);
    instance = domain.startInstance(INSTANCE);
    domain.manage("deploy", "--target", "group", BuiltWar.path().toString());
    node.register();

    node.awaitServing();
    await().atMost(SingleNode.SOON).until(() -> node.health("ready") == 200);
    Path log = domain.config().resolve("../../../nodes/localhost-domain1/kms1/logs/server.log");
    assertThat(PayaraLog.complaints(log)).noneMatch(SingleNode.UNEXPECTED);
    assertThat(Files.readString(domain.config().resolve("kms1-config/logging.properties")))
        .containsOnlyOnce("io.novakms.audit.handlers");
    assertThatThrownBy(() -> domain.configure(INSTANCE)).hasMessageContaining("stop the instance");
  }

  private void createInstance() {
    String ports =
        PORTS.stream().map(name -> name + "=" + FreePorts.next()).collect(Collectors.joining(":"));
    domain.manage("create-local-instance", "--systemproperties", ports, INSTANCE);
    domain.manage(
        "set",
        "configs.config.kms1-config.network-config.network-listeners.network-listener"
            + ".admin-listener.address=127.0.0.1");
    domain.manage("create-deployment-group", "group");
    domain.manage(
        "add-instance-to-deployment-group", "--instance", INSTANCE, "--deploymentgroup", "group");
  }
}
