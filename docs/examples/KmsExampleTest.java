import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.novakms.client.InstanceKeys;
import io.novakms.client.Nodes;
import io.novakms.client.NovaKms;
import java.io.IOException;
import java.net.URI;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Tests against a real local node (see docs/guide/develop.md). They need JUnit 5, the Java client, and {@code
 * nova-kms} on the PATH or in the system property {@code nova-kms.command}.
 */
class KmsExampleTest {
  private static Process node;
  private static NovaKms kms;

  @BeforeAll
  static void startNode() throws IOException {
    String command = System.getProperty("nova-kms.command", "nova-kms");
    node =
        new ProcessBuilder(
                command, "dev", "--port=0", "--seed=my-tests", "--json", "--exit-with-stdin")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String line = node.inputReader(UTF_8).readLine();
    assertNotNull(line, "nova-kms dev did not start; see its standard error");
    JsonNode dev = new ObjectMapper().readTree(line);
    kms =
        NovaKms.nodes(
            Nodes.registered(
                URI.create(dev.get("rpc_url").asString()),
                dev.get("app_registry").asString(),
                dev.get("kms_app_id").bigIntegerValue())
                .pinnedTo(dev.get("cluster_key").asString()),
            InstanceKeys.inEnclave(URI.create(dev.at("/apps/0/capsule_url").asString())));
  }

  @AfterAll
  static void stopNode() throws IOException, InterruptedException {
    node.getOutputStream().close();
    node.waitFor(1, TimeUnit.MINUTES);
  }

  @Test
  void storesAValue() {
    kms.put("greeting", "hello".getBytes(UTF_8));

    assertArrayEquals("hello".getBytes(UTF_8), kms.get("greeting").orElseThrow().bytes());
  }

  @Test
  void seedGivesTheSameAddressInEveryRun() {
    assertEquals(
        "0x606935dc811a1228b14ea4a723322aa0ba17656e",
        kms.address("treasury").toLowerCase(Locale.ROOT));
  }
}
