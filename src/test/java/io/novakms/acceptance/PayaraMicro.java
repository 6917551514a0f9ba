package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.devnet.Directories;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.PayaraMicroSetup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Payara Micro as an operator starts it: {@code start-micro.sh} with the files of {@code
 * server-config/payara}. It deploys nothing while it runs, so a new WAR is a new process.
 */
final class PayaraMicro implements ServerUnderTest {
  private static final Path FILES = Path.of("server-config", "payara").toAbsolutePath();
  private static final Path JAR =
      Path.of(System.getProperty("payara.micro.jar", "target/server/payara-micro.jar"))
          .toAbsolutePath();
  private static final Duration READY = Duration.ofMinutes(10);
  private static final Duration ENDING = Duration.ofSeconds(120);
  private static final String JMX_USER = "operator";
  private static final String JMX_WATCHER = "watcher";
  private static final String JMX_PASSWORD = "acceptance-only";
  private static final String ON_LOOPBACK =
      "set configs.config.server-config.network-config.network-listeners.network-listener"
          + ".https-listener.address=127.0.0.1\n";

  private final ServerPlan plan;
  private final Path jar;
  private final int port = FreePorts.next();
  private final int frontPort = FreePorts.next();
  private final int healthPort = FreePorts.next();
  private final int jmxPort = FreePorts.next();
  private BiFunction<Command, Path, Process> launcher = Command::start;
  private final List<String> javaOptions = new ArrayList<>();
  private Process process;

  /** Installs it, which for Payara Micro is to write the files that it is started with. */
  PayaraMicro(ServerPlan plan) {
    this(plan, link(plan));
  }

  private PayaraMicro(ServerPlan plan, Path jar) {
    this.plan = plan;
    this.jar = jar;
    try {
      writeSecret("tls.properties", keyStore());
      writeSecret("jmx.password", passwords(JMX_USER, JMX_WATCHER));
      writeSecret("jmx.access", JMX_USER + " readwrite\n" + JMX_WATCHER + " readonly\n");
      String jmx = Files.readString(FILES.resolve("micro-jmx.properties"));
      Files.writeString(plan.file("jmx.properties"), jmx.replace("=8686", "=" + jmxPort));
      String preBoot = Files.readString(FILES.resolve("micro-preboot.asadmin"));
      Files.writeString(plan.file("preboot.asadmin"), preBoot + ON_LOOPBACK);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The same, prepared by {@code prepare-micro.sh}: once for all tests on the same Java. */
  static PayaraMicro prepared(ServerPlan plan) {
    if (plan.javaHome().equals(Jdks.ofThisTest())) {
      return new PayaraMicro(plan, PayaraMicroSetup.preparedJar(plan.war()));
    }
    return preparedAnew(plan, link(plan));
  }

  /** The same, prepared in a directory whose name a URI or a shell would need to escape. */
  static PayaraMicro preparedUnderAnOddName(ServerPlan plan) {
    boolean hasAccents = "UTF-8".equals(System.getProperty("sun.jnu.encoding"));
    Path directory = Directories.make(plan.file(hasAccents ? "josé's files" : "jose's files"));
    return preparedAnew(plan, link(directory, JAR));
  }

  private static PayaraMicro preparedAnew(ServerPlan plan, Path jar) {
    String script = FILES.resolve("prepare-micro.sh").toString();
    Command.of(plan, script, jar.toString(), plan.war().toString()).run(READY);
    return new PayaraMicro(plan, jar);
  }

  private static Path link(ServerPlan plan) {
    return link(plan.directory(), JAR);
  }

  private static Path link(Path directory, Path jar) {
    try {
      return Files.createSymbolicLink(directory.resolve("payara-micro.jar"), jar);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Makes the server write to a pipe, which {@code collector} copies to the log. */
  PayaraMicro writingTo(LogCollector collector) {
    launcher = collector::start;
    return this;
  }

  /** Adds an option for the server's Java alone, which the script's other runs of Java lack. */
  PayaraMicro withJavaOption(String option) {
    javaOptions.add(option);
    return this;
  }

  @Override
  public String failToDeployWith(String setting, String value) {
    stop();
    Supplier<String> logged = logFromNow();
    launch(Map.of(setting, value));
    await().atMost(READY).until(() -> !process.isAlive() || logged.get().contains("ready in "));
    assertThat(logged.get()).doesNotContain("ready in ");
    return logged.get();
  }

  /** Starts the process with {@code others} in its environment, and does not wait for it. */
  Process launch(Map<String, String> others) {
    process = launcher.apply(command().with(plan.settings()).with(others), log());
    return process;
  }

  @Override
  public void start() {
    Supplier<String> logged = logFromNow();
    launch(Map.of());
    await()
        .atMost(READY)
        .pollInterval(Duration.ofMillis(200))
        .until(() -> !isRunning() || logged.get().contains("ready in "));
    if (!isRunning()) {
      throw new IllegalStateException("Payara Micro ended at once; see " + log());
    }
  }

  @Override
  public void redeploy() {
    stop();
    start();
  }

  @Override
  public void stop() {
    process.destroy();
    if (!hasEnded()) {
      close();
      throw new IllegalStateException("Payara Micro does not end; see " + log());
    }
  }

  @Override
  public Optional<ProcessHandle> process() {
    return Optional.ofNullable(process).map(Process::toHandle);
  }

  @Override
  public URI url() {
    return URI.create("https://localhost:" + port);
  }

  @Override
  public Optional<URI> frontUrl() {
    return Optional.of(URI.create("http://127.0.0.1:" + frontPort));
  }

  @Override
  public URI healthUrl(String check) {
    return URI.create("http://127.0.0.1:" + healthPort + "/health/" + check);
  }

  @Override
  public Optional<JmxAddress> jmx() {
    return Optional.of(
        PayaraLog.jmx(jmxPort, JMX_USER, JMX_PASSWORD).watchedBy(JMX_WATCHER, JMX_PASSWORD));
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
    if (process != null) {
      process.destroyForcibly();
      hasEnded();
    }
  }

  private Command command() {
    List<String> line = new ArrayList<>(List.of(FILES.resolve("start-micro.sh").toString()));
    line.addAll(javaOptions);
    line.addAll(
        List.of(
            "-Xmx512m",
            "-XX:TieredStopAtLevel=1",
            "-Dkms.https.port=" + port,
            "-Dcom.sun.management.config.file=" + plan.file("jmx.properties"),
            "-Djava.rmi.server.hostname=127.0.0.1",
            "-jar",
            jar.toString(),
            "--systemproperties",
            plan.file("tls.properties").toString(),
            "--prebootcommandfile",
            plan.file("preboot.asadmin").toString(),
            "--postbootcommandfile",
            FILES.resolve("micro-postboot.asadmin").toString(),
            "--logproperties",
            FILES.resolve("micro-logging.properties").toString(),
            "--nohazelcast",
            "--disablephonehome",
            "--sslcert",
            plan.tls().alias(),
            "--contextroot",
            "/",
            "--deploy",
            plan.war().toString()));
    return Command.of(plan, line.toArray(String[]::new))
        .with(Map.of("HTTP_PORT", Integer.toString(frontPort)))
        .with(Map.of("HEALTH_PORT", Integer.toString(healthPort)));
  }

  private String keyStore() {
    return """
        javax.net.ssl.keyStore=%s
        javax.net.ssl.keyStoreType=PKCS12
        javax.net.ssl.keyStorePassword=%s
        """
        .formatted(plan.tls().keyStore(), plan.tls().password());
  }

  private static String passwords(String... users) {
    return Stream.of(users)
        .map(user -> user + " " + JMX_PASSWORD + "\n")
        .collect(Collectors.joining());
  }

  private void writeSecret(String name, String content) throws IOException {
    Path file = plan.file(name);
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(file, content);
  }

  private boolean hasEnded() {
    try {
      return process.waitFor(ENDING.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
