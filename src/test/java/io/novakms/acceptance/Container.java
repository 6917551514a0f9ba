package io.novakms.acceptance;

import static org.awaitility.Awaitility.await;

import io.novakms.devnet.ContainerWays;
import io.novakms.devnet.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An image of {@code server-config/docker} in a container, as {@code docs/guide/containers.md} has
 * it run, but for the network: it has none, and {@link ContainerWays} lead in and out.
 */
final class Container implements ServerUnderTest {
  private static final Duration STEP = Duration.ofMinutes(2);
  private static final Duration HEALTHY = Duration.ofMinutes(10);

  /** Each check starts a JVM, which competes with the server for the processors. */
  private static final Duration HEALTH_CHECK_INTERVAL = Duration.ofSeconds(10);

  private static final int HTTPS = 8443;

  /** Where the files of an operator are seen inside. */
  private static final String FILES = "/etc/nova-kms";

  private static final String AUTHORITIES = "KMS_CA_FILE";

  /** An argument of Payara Micro, Payara Server and WildFly. */
  private static final List<String> SERVER_ARGUMENTS =
      List.of("--deploy", "ASMain", "org.jboss.as.standalone");

  private final ServerPlan plan;
  private final String image;
  private final String name;
  private final int healthPort;
  private final int https = FreePorts.next();
  private final int health = FreePorts.next();
  private Optional<ContainerWays> ways = Optional.empty();

  /**
   * A container that does not run yet.
   *
   * @param healthPort where the server in {@code image} answers MicroProfile Health
   */
  Container(ServerPlan plan, String image, int healthPort) {
    this.plan = plan;
    this.image = image;
    this.name = "nova-kms-test-" + https;
    this.healthPort = healthPort;
    OperatorFiles.write(
        plan.file("files"), FILES, plan.tls(), Path.of(plan.settings().get(AUTHORITIES)));
    try {
      Map<String, String> settings = new HashMap<>(plan.settings());
      settings.put(AUTHORITIES, FILES + "/ca.pem");
      settings.put("TLS_KEYSTORE_PASSWORD", plan.tls().password());
      Files.write(
          plan.file("node.env"),
          settings.entrySet().stream().map(one -> one.getKey() + "=" + one.getValue()).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void start() {
    podman(
        "run",
        "--detach",
        "--name=" + name,
        "--network=none",
        "--ulimit=nofile=20000:20000",
        "--ulimit=nproc=20000:20000",
        "--read-only",
        "--cap-drop=ALL",
        "--security-opt=no-new-privileges",
        "--tmpfs=/tmp:exec",
        "--volume=/var/lib/nova-kms",
        "--mount=type=tmpfs,destination=/var/log/nova-kms,U=true",
        "--volume=" + plan.file("files") + ":" + FILES + ":ro",
        "--env-file=" + plan.file("node.env"),
        image);
    Command.of(plan, "podman", "logs", "--follow", name).start(log());
    ways =
        Optional.of(
            new ContainerWays(
                process().orElseThrow().pid(),
                Map.of(https, HTTPS, health, healthPort),
                Set.of(port("NODE_URL"), port("CAPSULE_API_URL"))));
    await().atMost(HEALTHY).pollInterval(HEALTH_CHECK_INTERVAL).until(this::isHealthy);
  }

  /** By the image's own check. */
  private boolean isHealthy() {
    if (!isRunning()) {
      throw new IllegalStateException("the container has ended; see " + log());
    }
    try {
      podman("healthcheck", "run", name);
      return true;
    } catch (IllegalStateException e) {
      return false;
    }
  }

  private int port(String setting) {
    return URI.create(plan.settings().get(setting)).getPort();
  }

  @Override
  public void redeploy() {
    throw new UnsupportedOperationException("a container is replaced as a whole");
  }

  @Override
  public void stop() {
    podman("stop", "--time=60", name);
    String status = podman("inspect", "--format={{.State.ExitCode}}", name).strip();
    // By itself, or by the signal that it was sent; 137 is SIGKILL.
    if (!Set.of("0", "143").contains(status)) {
      throw new IllegalStateException("the container ended with " + status + "; see " + log());
    }
  }

  /** Starts the stopped container again, kills its server's JVM, and returns its exit status. */
  int exitStatusAfterKilledJvm() {
    podman("start", name);
    ProcessHandle first = process().orElseThrow();
    await()
        .atMost(HEALTHY)
        .until(
            () ->
                Stream.concat(Stream.of(first), first.descendants())
                    .filter(Container::isServer)
                    .findAny(),
            Optional::isPresent)
        .orElseThrow()
        .destroyForcibly();
    return Integer.parseInt(podman("wait", name).strip());
  }

  /** Tells the server's JVM from the start scripts, and from the Java tools that they run. */
  private static boolean isServer(ProcessHandle process) {
    try {
      String line = Files.readString(Path.of("/proc", Long.toString(process.pid()), "cmdline"));
      return line.split("\0", 2)[0].endsWith("java")
          && SERVER_ARGUMENTS.stream().anyMatch(line::contains);
    } catch (IOException e) {
      // The process has ended.
      return false;
    }
  }

  @Override
  public Optional<ProcessHandle> process() {
    long pid = Long.parseLong(podman("inspect", "--format={{.State.Pid}}", name).strip());
    return pid == 0 ? Optional.empty() : ProcessHandle.of(pid);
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
    ways.ifPresent(ContainerWays::close);
    podman("rm", "--force", "--volumes", "--ignore", "--time=0", name);
  }

  private String podman(String... arguments) {
    List<String> line = new ArrayList<>(List.of("podman", "--runtime=runc"));
    line.addAll(List.of(arguments));
    return Command.of(plan, line.toArray(String[]::new))
        .run(STEP)
        .lines()
        // What podman itself has to say stands between.
        .filter(reported -> !reported.startsWith("time="))
        .collect(Collectors.joining("\n"));
  }
}
