package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that answers requests of its own before it opens, on a real server. */
class WarmStartIT {
  /** With its secret at hand, as after a restart, a node is ready before its server listens. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "KMS_WARM_UP_SECONDS", "20",
          "KMS_BOOTSTRAP", "wait",
          "KMS_ALLOW_SEED", "true",
          "MASTER_SECRET_HEX", "17".repeat(MasterSecret.BYTES));

  @Test
  void nodeOnPayaraHasAnsweredRequestsOfItsOwnWhenItOpens() throws IOException {
    warmsUp("warm-payara", PayaraMicro::prepared, 1);
  }

  @Test
  @Tag("long")
  void soHasOneThatRestartsOnEitherServer() throws IOException {
    warmsUp("warm-payara-again", PayaraMicro::prepared, 2);
    warmsUp("warm-wildfly-again", WildFly::prepared, 2);
  }

  private static void warmsUp(String name, Function<ServerPlan, ServerUnderTest> driver, int starts)
      throws IOException {
    try (SingleNode node = SingleNode.prepare(name, Jdks.ofThisTest(), driver, SETTINGS)) {
      node.register();
      for (int i = 0; i < starts; i++) {
        node.server().start();
        node.awaitServing();
        node.server().stop();
      }

      String log = Files.readString(node.server().log(), StandardCharsets.ISO_8859_1);
      assertThat(log.split("gate open"))
          .filteredOn(before -> before.contains("warming_up"))
          .hasSize(starts)
          .allSatisfy(
              before ->
                  assertThat(before).containsPattern("answered [1-9][\\d,]* requests of its own"));
    }
  }
}
