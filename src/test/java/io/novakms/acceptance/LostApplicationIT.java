package io.novakms.acceptance;

import static org.awaitility.Awaitility.await;

import java.net.HttpURLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Payara starts the node although garbage is collected at the worst moment of its deployment. */
@Tag("ci")
class LostApplicationIT {
  private ServerPlan plan;

  @BeforeEach
  void plan(TestInfo test) {
    String name = test.getTestMethod().orElseThrow().getName();
    plan =
        ServerPlan.withoutChain(
            Path.of("target", "acceptance", "LostApplicationIT", name).toAbsolutePath());
  }

  @Test
  void microKeepsTheApplication() throws Exception {
    assertKeepsTheApplication(new PayaraMicro(plan));
  }

  @Test
  @Tag("long")
  void preparedMicroKeepsTheApplication() throws Exception {
    assertKeepsTheApplication(PayaraMicro.preparedUnderAnOddName(plan));
  }

  @Test
  @Tag("long")
  void restartedServerKeepsTheApplication() throws Exception {
    try (PayaraServer server = new PayaraServer(plan)) {
      server.start();
      server.stop();
      ForcedCollections collections = new ForcedCollections();
      Path domain = server.config().resolve("domain.xml");
      String option = "<jvm-options>" + collections.javaOption() + "</jvm-options>";
      Files.writeString(
          domain, Files.readString(domain).replaceFirst("<jvm-options>", option + "$0"));

      server.boot();

      collections.assertDone();
      awaitNode(server);
    }
  }

  private static void assertKeepsTheApplication(PayaraMicro micro) throws Exception {
    ForcedCollections collections = new ForcedCollections();
    try (PayaraMicro server = micro.withJavaOption(collections.javaOption())) {
      server.start();

      collections.assertDone();
      awaitNode(server);
    }
  }

  /** Only a deployed node opens the port of its front. */
  private static void awaitNode(ServerUnderTest server) {
    await().atMost(Duration.ofMinutes(10)).ignoreExceptions().until(() -> answers(server));
  }

  private static boolean answers(ServerUnderTest server) throws Exception {
    HttpURLConnection status =
        (HttpURLConnection)
            server.frontUrl().orElseThrow().resolve("/status").toURL().openConnection();
    status.setReadTimeout(30_000);
    try {
      return status.getResponseCode() == HttpURLConnection.HTTP_OK;
    } finally {
      status.disconnect();
    }
  }
}
