package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node whose server has an alias that its key store lacks: the server listens, and breaks off
 * each handshake without a word.
 */
@Tag("long")
class WrongTlsIT {
  private static final Path DIRECTORY =
      Path.of("target", "acceptance", "WrongTlsIT").toAbsolutePath();
  private static final String PAYARAS_ALIAS =
      "configs.config.server-config.network-config.protocols.protocol.http-listener-2.ssl"
          + ".cert-nickname";

  @Test
  void nodeOnPayaraMicroSaysThatNoHandshakeCanWork() {
    ServerPlan right = ServerPlan.withoutChain(DIRECTORY.resolve("micro"));
    ServerPlan.Tls tls =
        new ServerPlan.Tls(right.tls().keyStore(), right.tls().password(), "other");
    ServerPlan wrong =
        new ServerPlan(right.javaHome(), right.directory(), right.war(), tls, right.settings());
    try (ServerUnderTest server = new PayaraMicro(wrong)) {
      server.start();
      assertOneFault(server);
    }
  }

  @Test
  void nodeOnPayaraServerSaysThatNoHandshakeCanWork() {
    PayaraServer server = new PayaraServer(ServerPlan.withoutChain(DIRECTORY.resolve("payara")));
    try (server) {
      server.start();
      assertThat(faults(server)).isEmpty();
      server.manage("set", PAYARAS_ALIAS + "=other");
      server.redeploy();
      assertOneFault(server);
    }
  }

  static void assertOneFault(ServerUnderTest server) {
    await()
        .atMost(SingleNode.SOON)
        .untilAsserted(
            () ->
                assertThat(faults(server))
                    .singleElement()
                    .asString()
                    .contains("alias other;", "the one that it has: "));
  }

  static List<String> faults(ServerUnderTest server) {
    return server.complaints().stream()
        .filter(line -> line.contains("no TLS handshake can work"))
        .toList();
  }
}
