package io.novakms.acceptance;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.novakms.devnet.Directories;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.OrphanGuard;
import io.novakms.testing.JvmProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/**
 * Payara Server with the administrator's tools: {@code domain1} of a fresh copy of the
 * distribution, set up by {@code server-config/payara/configure.sh}.
 */
final class PayaraServer implements ServerUnderTest {
  private static final Path SCRIPTS = Path.of("server-config", "payara").toAbsolutePath();
  static final String ADMIN_PASSWORD = "acceptance-only";
  private static final Duration STEP = Duration.ofMinutes(10);
  private static final Duration ENDING = Duration.ofSeconds(120);

  // Quick to start, for a server that runs for a minute.
  private static final String JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xshare:auto";

  private final ServerPlan plan;
  private final Path home;
  private final Path passwords;
  private final Path envFile;
  private final PayaraPorts ports = PayaraPorts.free();
  private final int frontPort = FreePorts.next();
  private Optional<ProcessHandle> process = Optional.empty();
  private boolean isDeployed;

  /** Installs it, and sets it up. */
  PayaraServer(ServerPlan plan) {
    this(plan, true);
  }

  /**
   * Installs it.
   *
   * @param configured whether it is set up then
   */
  PayaraServer(ServerPlan plan, boolean configured) {
    this.plan = plan;
    this.home = plan.file("payara6");
    this.passwords = plan.file("admin-password.txt");
    this.envFile = plan.file("server.env");
    Directories.copy(
        Path.of(System.getProperty("payara.server.home", "target/server/payara6")), home);
    try {
      Files.writeString(envFile, environmentFile());
      ports.write(config().resolve("domain.xml"));
      setAdminPassword();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (configured) {
      try {
        configure();
      } catch (RuntimeException e) {
        // The script may have started the server, and could not stop it.
        close();
        throw e;
      }
    }
  }

  /** Runs {@code configure.sh}. */
  void configure() {
    script("configure.sh", home.toString(), envFile.toString());
  }

  /** Runs {@code configure.sh} for an instance of the running domain. */
  void configure(String instance) {
    script("configure.sh", "--target", instance, home.toString(), envFile.toString());
  }

  /** Starts an instance on this machine with the node's settings, and returns its process. */
  ProcessHandle startInstance(String name) throws IOException {
    asadmin("start-local-instance", name).with(plan.settings()).with(secrets()).run(STEP);
    Path pid = home.resolve("glassfish/nodes/localhost-domain1/" + name + "/config/pid");
    ProcessHandle started =
        ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();
    OrphanGuard.ofThisJvm().add(started);
    return started;
  }

  /** Runs {@code restore.sh}. */
  void restore() {
    script("restore.sh", home.toString());
  }

  /** Where the domain's configuration is. */
  Path config() {
    return domain().resolve("config");
  }

  @Override
  public void start() {
    boot();
    if (isDeployed) {
      awaitStarted();
    }
    deploy("--force=true");
    isDeployed = true;
  }

  /** Starts the server, and deploys nothing. */
  void boot() {
    asadmin("start-domain").with(plan.settings()).with(secrets()).run(STEP);
    process = processOfDomain();
    process.ifPresent(running -> OrphanGuard.ofThisJvm().add(running));
  }

  /**
   * Until the application that the domain remembers has started: Payara may take it away for good
   * where it is replaced before.
   */
  private void awaitStarted() {
    String url = healthUrl("started").toString();
    Command.of(plan, "sh", "-c", "until curl -sf " + url + "; do sleep 1; done").run(STEP);
  }

  @Override
  public void redeploy() {
    deploy("--force=true");
  }

  @Override
  public String failToDeployWith(String setting, String value) {
    manage("create-system-properties", setting + "=" + value);
    String told = assertThrows(IllegalStateException.class, this::redeploy).getMessage();
    manage("delete-system-property", setting);
    return told;
  }

  @Override
  public void stop() {
    try {
      asadmin("stop-domain", "--kill=false", "--timeout", Long.toString(ENDING.toSeconds()))
          .run(STEP);
    } catch (IllegalStateException e) {
      throw process.map(running -> notEnded(running, e)).orElse(e);
    }
    ended();
  }

  @Override
  public Optional<ProcessHandle> process() {
    return process;
  }

  @Override
  public URI url() {
    return URI.create("https://localhost:" + ports.https());
  }

  @Override
  public Optional<URI> frontUrl() {
    return Optional.of(URI.create("http://127.0.0.1:" + frontPort));
  }

  @Override
  public URI healthUrl(String check) {
    return URI.create("http://127.0.0.1:" + ports.health() + "/health/" + check);
  }

  @Override
  public Optional<JmxAddress> jmx() {
    return Optional.of(PayaraLog.jmx(ports.jmx(), "admin", ADMIN_PASSWORD));
  }

  @Override
  public Path log() {
    return domain().resolve("logs/server.log");
  }

  @Override
  public List<String> complaints() {
    return PayaraLog.complaints(log());
  }

  @Override
  public List<String> auditLines() {
    try {
      return Files.readAllLines(plan.file("audit.log.0"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs a command of asadmin on the running server, and returns what it printed. */
  String manage(String... command) {
    return asadmin(command).run(STEP);
  }

  /** Where the pages of the administrator's console read and save: Payara's REST interface. */
  URI administration() {
    return URI.create("http://127.0.0.1:" + ports.admin() + "/management/domain/");
  }

  /** What those pages say who they are with. */
  String authorization() {
    String login = "admin:" + ADMIN_PASSWORD;
    return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
  }

  /** Runs {@code node-control.sh} on the domain. */
  String control(String... command) {
    String script = SCRIPTS.resolveSibling("tools").resolve("node-control.sh").toString();
    Stream<String> line = Stream.concat(Stream.of("sh", script), Stream.of(command));
    return Command.of(plan, line.toArray(String[]::new))
        .with(
            Map.of(
                "SERVER_HOME", domain().toString(), "AS_ADMIN_PASSWORDFILE", passwords.toString()))
        .run(STEP);
  }

  @Override
  public void close() {
    process = process.or(this::processOfDomain);
    process.ifPresent(ProcessHandle::destroyForcibly);
    ended();
  }

  private void deploy(String... options) {
    Stream<String> line =
        Stream.of(
                Stream.of("deploy", "--contextroot", "/", "--name", "nova-kms"),
                Stream.of(options),
                Stream.of(plan.war().toString()))
            .flatMap(part -> part);
    manage(line.toArray(String[]::new));
  }

  private Command asadmin(String... command) {
    Stream<String> line =
        Stream.concat(
            Stream.of(
                home.resolve("bin/asadmin").toString(),
                "--port",
                Integer.toString(ports.admin()),
                "--user",
                "admin",
                "--passwordfile",
                passwords.toString()),
            Stream.of(command));
    return Command.of(plan, line.toArray(String[]::new)).with(Map.of("JAVA_TOOL_OPTIONS", JVM));
  }

  private void script(String name, String... arguments) {
    Stream<String> line =
        Stream.concat(Stream.of("sh", SCRIPTS.resolve(name).toString()), Stream.of(arguments));
    Command.of(plan, line.toArray(String[]::new))
        .with(Map.of("AS_ADMIN_USER", "admin", "AS_ADMIN_PASSWORDFILE", passwords.toString()))
        .with(Map.of("JAVA_TOOL_OPTIONS", JVM))
        .run(STEP);
  }

  private void setAdminPassword() throws IOException {
    Files.writeString(passwords, "AS_ADMIN_PASSWORD=\nAS_ADMIN_NEWPASSWORD=" + ADMIN_PASSWORD);
    asadmin("change-admin-password", "--domain_name", "domain1").run(STEP);
    Files.writeString(passwords, "AS_ADMIN_PASSWORD=" + ADMIN_PASSWORD);
  }

  private String environmentFile() {
    return """
        HTTPS_ADDRESS=127.0.0.1
        HTTPS_PORT=%d
        HTTP_PORT=%d
        HEALTH_PORT=%d
        TLS_KEYSTORE=%s
        TLS_ALIAS=%s
        TLS_KEYSTORE_PASSWORD=%s
        JAVA_MAX_HEAP=512m
        AUDIT_LOG=%s
        """
        .formatted(
            ports.https(),
            frontPort,
            ports.health(),
            plan.tls().keyStore(),
            plan.tls().alias(),
            plan.tls().password(),
            plan.file("audit.log"));
  }

  private Map<String, String> secrets() {
    return Map.of("TLS_KEYSTORE_PASSWORD", plan.tls().password());
  }

  private Path domain() {
    return home.resolve("glassfish/domains/domain1");
  }

  private Optional<ProcessHandle> processOfDomain() {
    try {
      Path pid = config().resolve("pid");
      return Files.exists(pid)
          ? ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
          : Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void ended() {
    process.ifPresent(
        running -> {
          try {
            running.onExit().get(ENDING.toSeconds(), TimeUnit.SECONDS);
            OrphanGuard.ofThisJvm().drop(running);
          } catch (ExecutionException | TimeoutException e) {
            throw notEnded(running, e);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
          }
        });
    process = Optional.empty();
  }

  /** Puts a thread dump into the failure, because a CI run may keep nothing but its output. */
  private static IllegalStateException notEnded(ProcessHandle running, Exception cause) {
    return new IllegalStateException(
        "Payara Server did not stop cleanly. Its threads:\n"
            + new JvmProcess(running.pid()).threadDump(),
        cause);
  }
}
