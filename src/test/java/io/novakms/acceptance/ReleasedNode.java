package io.novakms.acceptance;

import static org.awaitility.Awaitility.await;

import io.novakms.devnet.ContainerWays;
import io.novakms.devnet.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * What a release has, run as an operator runs it, in a network of its own that has nothing but a
 * loopback interface: the ports are the usual ones, and reached by nobody else.
 */
final class ReleasedNode implements ServerUnderTest {
  private static final Duration READY = Duration.ofMinutes(10);
  private static final int HTTPS = 443;
  private static final int HEALTH = 8081;
  private static final String AUTHORITIES = "KMS_CA_FILE";

  private final ServerPlan plan;
  private final List<String> line;
  private final int https = FreePorts.next();
  private final int health = FreePorts.next();
  private Process process;
  private ContainerWays ways;

  /**
   * A node that does not run yet.
   *
   * @param line starts it, but for the argument with the key store
   */
  ReleasedNode(ServerPlan plan, List<String> line) {
    this.plan = plan;
    this.line = List.copyOf(line);
    OperatorFiles.write(
        plan.file("files"),
        plan.file("files").toString(),
        plan.tls(),
        Path.of(plan.settings().get(AUTHORITIES)));
  }

  @Override
  public void start() {
    List<String> isolated =
        new ArrayList<>(
            List.of("unshare", "--net", "sh", "-c", "ip link set lo up; exec \"$@\"", "node"));
    isolated.addAll(line);
    isolated.addAll(List.of("--systemproperties", plan.file("files/tls.properties").toString()));
    Map<String, String> environment = new HashMap<>(plan.settings());
    environment.put("HTTPS_PORT", Integer.toString(HTTPS));
    environment.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
    process = Command.of(plan, isolated.toArray(String[]::new)).with(environment).start(log());
    ways =
        new ContainerWays(
            process.pid(),
            Map.of(https, HTTPS, health, HEALTH),
            Set.of(port("NODE_URL"), port("CAPSULE_API_URL")));
    await()
        .atMost(READY)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> !process.isAlive() || printed().contains("ready in "));
    if (!process.isAlive()) {
      throw new IllegalStateException("the node ended at once; see " + log());
    }
  }

  private String printed() throws IOException {
    return Files.readString(log(), StandardCharsets.ISO_8859_1);
  }

  private int port(String setting) {
    return URI.create(plan.settings().get(setting)).getPort();
  }

  @Override
  public void redeploy() {
    stop();
    start();
  }

  @Override
  public void stop() {
    process.destroy();
    await().atMost(Duration.ofMinutes(2)).until(() -> !process.isAlive());
  }

  @Override
  public Optional<ProcessHandle> process() {
    return Optional.ofNullable(process).map(Process::toHandle);
  }

  @Override
  public URI url() {
    return URI.create("https://localhost:" + https);
  }

  @Override
  public URI healthUrl(String check) {
    return URI.create("http://127.0.0.1:" + health + "/health/" + check);
  }

  @Override
  public Optional<JmxAddress> jmx() {
    return Optional.empty();
  }

  @Override
  public Path log() {
    return plan.file("server.log");
  }

  @Override
  public List<String> complaints() {
    return PayaraLog.complaints(log());
  }

  @Override
  public void close() {
    if (ways != null) {
      ways.close();
    }
    if (process != null) {
      process.destroyForcibly();
      try {
        process.waitFor(1, TimeUnit.MINUTES);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
