package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.crypto.MasterSecret;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that answers requests of its own before it opens, on a real server. */
@Tag("ci")
class WarmStartIT {
  /** With its secret at hand, as after a restart, a node is ready before its server listens. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "KMS_WARM_UP_SECONDS", "20",
          "KMS_BOOTSTRAP", "wait",
          // The only node has no journal, and must open by itself after a restart.
          "KMS_EMPTY_START", "accept",
          "KMS_ALLOW_SEED", "true",
          "MASTER_SECRET_HEX", "17".repeat(MasterSecret.BYTES));

  @Test
  void nodeWarmsUpWhileItWaitsForItsRegistration() {
    try (SingleNode node =
        SingleNode.prepare("warm-payara", Jdks.ofThisTest(), PayaraMicro::prepared, SETTINGS)) {
      Supplier<String> logged = node.server().logFromNow();
      node.server().start();
      node.awaitClosed("not_registered");
      await().atMost(SingleNode.SOON).until(() -> logged.get().contains("warms up"));
      node.register();
      node.awaitServing();

      awaitEndOfWarmUp(logged);
    }
  }

  @Test
  @Tag("long")
  void nodeThatRestartsWarmsUpBeforeItOpensOnEitherServer() {
    warmsUp("warm-payara-again", PayaraMicro::prepared, server -> {});
    warmsUp(
        "warm-wildfly-again",
        WildFly::prepared,
        server -> assertThat(((WildFly) server).usesArchive()).isTrue());
  }

  private static void warmsUp(
      String name,
      Function<ServerPlan, ServerUnderTest> driver,
      Consumer<ServerUnderTest> whileServing) {
    try (SingleNode node = SingleNode.prepare(name, Jdks.ofThisTest(), driver, SETTINGS)) {
      node.register();
      for (int i = 0; i < 2; i++) {
        Supplier<String> logged = node.server().logFromNow();
        node.server().start();
        node.awaitServing();

        assertThat(logged.get()).containsSubsequence("warming_up", "gate open");
        awaitEndOfWarmUp(logged);
        whileServing.accept(node.server());
        node.server().stop();
      }
    }
  }

  /** Where the time runs out, the gate opens while the last requests are answered. */
  private static void awaitEndOfWarmUp(Supplier<String> logged) {
    await()
        .atMost(SingleNode.SOON)
        .untilAsserted(
            () ->
                assertThat(logged.get())
                    .containsPattern("answered [1-9][\\d,]* requests of its own"));
  }
}
