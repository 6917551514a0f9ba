package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.cli.JarLauncher;
import io.novakms.devnet.FreePorts;
import io.novakms.safety.Base64Flaw;
import io.novakms.testing.Jvm;
import io.novakms.testing.LocalServer;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Under each of the project's launchers, a node that can't start ends the process with the cause.
 */
@Tag("ci")
class FailedStartIT {
  private static final Path ENTRY_POINTS = Path.of("server-config", "docker").toAbsolutePath();
  private static final Duration START = Duration.ofMinutes(8);
  private static final String QUICK = "-XX:TieredStopAtLevel=1";
  private static final String NO_DIRECTORY = "KMS_DATA_DIR can't be used";

  private static final String NOT_DEPLOYED = "The application was not deployed";

  private ServerPlan plan;

  @BeforeEach
  void plan(TestInfo test) {
    String name = test.getTestMethod().orElseThrow().getName();
    plan =
        ServerPlan.withoutChain(
            Path.of("target", "acceptance", "FailedStartIT", name).toAbsolutePath());
  }

  @Test
  void microEndsIfItsDataDirectoryCannotBeCreated() throws IOException {
    assertEnds(new PayaraMicro(plan).launch(unusableDirectory()), NO_DIRECTORY);
  }

  @Test
  void microEndsIfNoCodeOfItsWarRuns() throws IOException {
    assertEnds(new PayaraMicro(withDamagedWar()).launch(Map.of()), NOT_DEPLOYED);
  }

  /** Payara's main class catches this failure, and would exit with 0. */
  @Test
  void microEndsIfItCannotBoot() throws IOException {
    Path options = Files.writeString(plan.file("options"), withoutHostNames());

    assertEnds(new PayaraMicro(plan).withJavaOption("@" + options).launch(Map.of()), NOT_DEPLOYED);
  }

  @Test
  @Tag("long")
  void microEndsIfItsPortIsTaken() throws IOException {
    try (LocalServer other = LocalServer.http().start()) {
      assertEnds(
          new PayaraMicro(plan).launch(Map.of("HTTP_PORT", Integer.toString(other.port()))),
          "already in use");
    }
  }

  @Test
  @Tag("long")
  void serverCommandEndsIfASettingIsInvalid() throws IOException {
    assertEnds(serverCommand("KMS_NODE_TICK_SECONDS=abc", QUICK), "KMS_NODE_TICK_SECONDS is 'abc'");
  }

  @Test
  void serverCommandEndsIfTheHostNameDoesNotResolve() throws IOException {
    assertEnds(serverCommand("", withoutHostNames()), "does not resolve");
  }

  /** With this option Java exits with 0 before our extension for Payara can change the status. */
  @Test
  void serverCommandFailsIfItsNodeExitsWithZeroByItself() throws IOException {
    assertEnds(serverCommand("", "-Xinternalversion"), "The node ended with status 0");
  }

  @Test
  void runnableJarEndsIfTheHostNameDoesNotResolve() throws IOException {
    Path launcher = CommandJar.write(plan.directory());
    Process server =
        start(
            Map.of(),
            Jvm.JAVA,
            QUICK,
            "--enable-native-access=ALL-UNNAMED",
            withoutHostNames(),
            "@" + Path.of("server-config", "payara", "micro-java.options").toAbsolutePath(),
            "-cp",
            System.getProperty("payara.micro.jar") + File.pathSeparator + launcher,
            JarLauncher.class.getName(),
            "--nohazelcast",
            "--disablephonehome",
            "--prebootcommandfile",
            withoutListener().toString());

    assertEnds(server, "this machine's host name does not resolve");
  }

  @Test
  @Tag("long")
  void imageOfPayaraServerEnds() throws IOException {
    new PayaraServer(plan).close();
    Map<String, String> environment = new HashMap<>(unusableDirectory());
    environment.put("DEPLOY", withTheWar("deploy.asadmin"));

    assertEnds(startImage("payara-server.sh", plan.file("payara6"), environment), NO_DIRECTORY);

    plan = withDamagedWar();
    Map<String, String> damaged = Map.of("DEPLOY", withTheWar("deploy.asadmin"));
    assertEnds(startImage("payara-server.sh", plan.file("payara6"), damaged), NOT_DEPLOYED);
  }

  @Test
  @Tag("long")
  void imageOfWildFlyEnds() throws IOException {
    Path home = wildFlyOfTheImage();

    assertEnds(startImage("wildfly.sh", home, unusableDirectory()), NO_DIRECTORY);
    assertEnds(
        startImage("wildfly.sh", home, Map.of("KMS_NODE_TICK_SECONDS", "abc")),
        "KMS_NODE_TICK_SECONDS is 'abc'");
  }

  @Test
  @Tag("long")
  void imageOfWildFlyEndsOnAJavaWithTheBase64Flaw() throws IOException {
    assumeTrue(Base64Flaw.refusal().isPresent(), "this Java does not have the flaw");
    Map<String, String> intrinsicOn = Map.of("_JAVA_OPTIONS", "-XX:+UseBASE64Intrinsics");

    assertEnds(startImage("wildfly.sh", wildFlyOfTheImage(), intrinsicOn), "CVE-2026-114938");
  }

  private Path wildFlyOfTheImage() throws IOException {
    Path home = new WildFly(plan).home();
    Command.of(
            plan,
            "sh",
            home.resolve("bin/jboss-cli.sh").toString(),
            "--file=" + withTheWar("wildfly.cli"))
        .with(Map.of("JAVA_OPTS", QUICK, "TLS_KEYSTORE_PASSWORD", "none"))
        .run(START);
    return home;
  }

  private ServerPlan withDamagedWar() throws IOException {
    Path war = Files.writeString(plan.file("damaged.war"), "an interrupted download");
    return new ServerPlan(plan.javaHome(), plan.directory(), war, plan.tls(), plan.settings());
  }

  private Process serverCommand(String setting, String javaOption) throws IOException {
    Files.writeString(
        plan.file("node.env"), setting + "\nJMX_PORT=0\nHEALTH_PORT=" + FreePorts.next());
    Files.writeString(plan.file("tls.properties"), "");
    String command = plan.war().resolveSibling("bin/nova-kms").toString();
    return start(Map.of(), command, "server", ".", "--java-option=" + javaOption);
  }

  /** Returns the option with which Java finds no address for any name. */
  private String withoutHostNames() throws IOException {
    return "-Djdk.net.hosts.file=" + Files.writeString(plan.file("hosts"), "");
  }

  private Path withoutListener() throws IOException {
    return Files.writeString(
        plan.file("preboot.asadmin"),
        "set configs.config.server-config.network-config.network-listeners"
            + ".network-listener.http-listener.enabled=false\n");
  }

  private Map<String, String> unusableDirectory() {
    return Map.of("KMS_DATA_DIR", plan.tls().keyStore().resolve("data").toString());
  }

  private String withTheWar(String name) throws IOException {
    String commands = Files.readString(ENTRY_POINTS.resolve(name));
    return Files.writeString(
            plan.file(name), commands.replace("/opt/nova-kms/nova-kms.war", plan.war().toString()))
        .toString();
  }

  private Process startImage(String script, Path home, Map<String, String> environment) {
    return start(
        environment,
        "sh",
        ENTRY_POINTS.resolve(script).toString(),
        home.toString(),
        plan.directory().toString());
  }

  private Process start(Map<String, String> environment, String... line) {
    return Command.of(plan, line)
        .with(plan.settings())
        .with(environment)
        .with(Map.of("TLS_KEYSTORE_PASSWORD", plan.tls().password(), "PREPEND_JAVA_OPTS", QUICK))
        .start(plan.file("server.log"));
  }

  private void assertEnds(Process server, String cause) throws IOException {
    try {
      await().atMost(START).until(() -> !server.isAlive());
    } finally {
      server.descendants().forEach(ProcessHandle::destroyForcibly);
      server.destroyForcibly();
    }
    List<String> log = Files.readAllLines(plan.file("server.log"), StandardCharsets.ISO_8859_1);
    assertThat(log.subList(Math.max(0, log.size() - 8), log.size()))
        .anyMatch(line -> line.contains(cause));
    assertThat(server.exitValue()).isEqualTo(1);
  }
}
