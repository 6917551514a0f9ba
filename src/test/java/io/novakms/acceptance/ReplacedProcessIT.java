package io.novakms.acceptance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.acceptance.Launcher.Result;
import io.novakms.acceptance.Launcher.Running;
import io.novakms.cli.DevApps;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.model.SecretName;
import io.novakms.testing.BuiltWar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A program that replaces {@code nova-kms run} can't tell that it was not started directly. */
@Tag("ci")
@EnabledOnOs(OS.LINUX)
class ReplacedProcessIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String CONTAINER = "unshare --map-root-user --pid --fork --mount-proc ";
  private static final String MARK = "confidential";
  private static final String[] PIECES =
      "'|\"|$(touch evaluated)|`touch evaluated`|${_0}|\\|\\0101|\\c|%s|*| |\t|\r|\n|\1|=|#|7| end|\u00c1|\ud83d\udd11"
          .split("\\|");

  /** Gives a process unusual variables, descriptors, limits and signals to inherit. */
  private static final String CALLER =
      """
      ulimit -Sn 777
      umask 027
      exec < /dev/null > out 2> err 3< /dev/zero 9>> nine
      exec env --ignore-signal=HUP,PIPE --block-signal=USR1 -u PWD \
        spring.profiles.active=prod my-flag= home=a script=b collector=c _0=d IFS=e OPTIND=4 \
        LC_ALL= "LATIN=$(printf 'caf\\351')" SHELLOPTS=allexport:xtrace \
        JAVA_TOOL_OPTIONS=-javaagent:of-the-program.jar \
      """;

  @AutoClose private static final DevCluster CLUSTER = new DevSetup().start();
  private static final Map<String, String> SECRETS = generatedSecrets();

  @TempDir private Path directory;
  private Launcher launcher;

  @BeforeAll
  static void setSecrets() {
    SECRETS.forEach(
        (name, value) ->
            DevApps.app(CLUSTER, 0).put(new SecretName(name).key(), value.getBytes(UTF_8), 0));
  }

  @BeforeEach
  void setEnvironment() {
    launcher =
        new Launcher(directory).with("SCRIPT", BuiltWar.path().resolveSibling("bin/nova-kms"));
    CLUSTER
        .description()
        .path("env")
        .forEachEntry((name, text) -> launcher.with(name, text.asString()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void probeInheritsWhatItInheritsAloneAndItsSecrets(boolean isWithBash) throws IOException {
    launcher.run("ln -s \"$(command -v sleep)\" a=probe").ok();
    List<String> expected = observe("nice -n 0");
    SECRETS.forEach(
        (name, value) -> expected.add(name + "=" + new String(value.getBytes(UTF_8), ISO_8859_1)));

    String command = isWithBash ? "bash --posix \"$SCRIPT\"" : "nova-kms";
    List<String> seen =
        observe(command + " run --secret " + String.join(",", SECRETS.keySet()) + " --");

    assertThat(seen).containsExactlyInAnyOrderElementsOf(expected);
    assertThat(directory.resolve("evaluated")).doesNotExist();
    assertThat(directory.resolve("out")).isEmptyFile();
    // Bash traces the arguments of the last exec.
    assertThat(read(directory.resolve("err"))).doesNotContain(MARK);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", CONTAINER})
  void termEndsAWaitAndLeavesNoProcess(String container) {
    assumeTrue(launcher.run(container + "true").status() == 0, "needs namespaces");
    try (Running run =
        launcher.start(
            "exec " + container + "nova-kms run --secret NEVER --wait -- touch started 2>&1")) {
      await().atMost(PATIENCE).until(() -> run.out().contains("NEVER") || !run.process().isAlive());
      List<ProcessHandle> started = run.process().descendants().toList();

      (container.isEmpty() ? Stream.of(run.process().toHandle()) : run.process().children())
          .forEach(ProcessHandle::destroy);

      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> started.stream().allMatch(one -> one.info().command().isEmpty()));
      assertThat(run.await().status()).as(run.out()).isEqualTo(143);
      assertThat(directory.resolve("started")).doesNotExist();
    }
  }

  @Test
  void programBecomesTheFirstProcessOfAContainerWhoseEnvExpandsNothing() {
    assumeTrue(launcher.run(CONTAINER + "true").status() == 0, "needs namespaces");
    launcher.with("NOVA_KMS_JAVA_OPTIONS", "-Dnova-kms.env-expands=false").with("home", "a");
    String run = "nova-kms run --secret S0 -- sh -c 'cat; printf \"|%s\" $$ $home \"$S0\"'";

    Result result = launcher.run("printf input | " + CONTAINER + run);
    Result dotted = launcher.run("printf input | env a.b=c " + CONTAINER + run);

    assertThat(result.out()).as(result.err()).isEqualTo("input|1|a|" + SECRETS.get("S0"));
    boolean shellDropsDots = launcher.run("env a.b=c /bin/sh -c 'printenv a.b'").status() != 0;
    assertThat(dotted.err().contains("would drop these variables: a.b")).isEqualTo(shellDropsDots);
    assertThat(dotted.out().isEmpty()).isEqualTo(shellDropsDots);
  }

  @Test
  @Tag("long")
  void programThatCannotStartHasTheDocumentedStatus() {
    assertThat(launcher.run("touch text; nova-kms run --secret S0 -- ./text").status())
        .isEqualTo(127);

    Result large = launcher.run("ulimit -s 1024; nova-kms run --secret A=L,B=L,C=L -- true");
    assertThat(large.err()).contains("exceed the system's limit");
    assertThat(large.status()).isEqualTo(2);

    launcher.with("NOVA_KMS_JAVA_OPTIONS", "-Dnova-kms.env-expands=false");
    assertThat(launcher.run("nova-kms run --secret RANDOM -- true").err())
        .contains("reserves the variable RANDOM");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nova-kms run --secret S0",
        "NOVA_KMS_JAVA_OPTIONS=-Dnova-kms.env-expands=false nova-kms run --secret S0",
        "nova-kms dev --port 0"
      })
  void programInheritsNoPasswordOfAPerson(String command) {
    for (String whose : List.of("OWNER", "CUSTODIAN", "JMX")) {
      launcher.with("KMS_" + whose + "_PASSWORD", "personal");
    }

    String seen = launcher.run("KEPT=1 " + command + " -- env").ok();

    assertThat(seen).contains("KEPT=1").doesNotContain("personal", "NOVA_KMS_ORIGINAL");
  }

  @Test
  void programOfTheDevelopmentNodeGetsTheCallersVariables() {
    String variables = "a.b=c home=d LANGUAGE=de JDK_JAVA_OPTIONS=-javaagent:of-the-program.jar";

    String seen = launcher.run("env " + variables + " nova-kms dev --port 0 -- env").ok();

    assertThat(seen.lines()).contains(variables.split(" "));
    assertThat(seen).doesNotContain("NOVA_KMS_SAVED", "NOVA_KMS_ORIGINAL", "LC_ALL");
  }

  @ParameterizedTest
  @ValueSource(strings = {"printf ' A=1 B=2' >&3", "echo ' A=1 end' >&3; kill -9 $$"})
  void programDoesNotStartUnlessJavaSentEverythingAndSucceeded(String java) throws IOException {
    replaceJava(java);

    assertThat(launcher.run("nova-kms run --secret A,B -- touch started").status()).isIn(70, 137);
    assertThat(directory.resolve("started")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(strings = {"run --secret A -- true", "dev -- true", "server node"})
  void commandTakesOnlyNetworkAndTrustFromTheProgramsJavaOptions(String arguments)
      throws IOException {
    replaceJava("echo \"$JAVA_TOOL_OPTIONS|$JDK_JAVA_OPTIONS|${_JAVA_OPTIONS-unset}\" >&2; exit 1");
    Files.writeString(
        directory.resolve("java options"),
        "# -Dhttp.proxyHost=old\r\n-Xmx9g\r\n-Dhttps.proxyPort=1 # -Dhttps.proxyPort=2\r\n");
    String trust = "-Djavax.net.ssl.trustStore='my store' \"-Dhttp.nonProxyHosts=*.a|b\" ";
    launcher
        .with(
            "JAVA_TOOL_OPTIONS",
            "-Xms1g " + trust + "\n-Dcom.sun.management.jmxremote.port=1 -Da='b -Dhttp.c'")
        .with("JDK_JAVA_OPTIONS", "--add-modules shop \"@java options\"")
        .with("_JAVA_OPTIONS", "-agentlib:jdwp=server=y");

    assertThat(launcher.run("nova-kms " + arguments).err())
        .isEqualTo(trust + "|-Dhttps.proxyPort=1 |unset\n");
  }

  /** Starts the probe behind {@code prefix}, and describes the process that the caller started. */
  private List<String> observe(String prefix) throws IOException {
    try (Running run = launcher.start(CALLER + prefix + " ./a=probe 600")) {
      Path process = Path.of("/proc/" + run.process().pid());
      await()
          .atMost(PATIENCE)
          .ignoreExceptions()
          .until(
              () ->
                  !run.process().isAlive()
                      || read(process.resolve("stat")).contains("(a=probe) S"));
      assertThat(run.process().isAlive()).as(read(directory.resolve("err"))).isTrue();
      assertThat(run.process().children()).isEmpty();

      List<String> facts = new ArrayList<>(List.of(read(process.resolve("environ")).split("\0")));
      facts.add(read(process.resolve("cmdline")));
      facts.add(read(process.resolve("limits")));
      read(process.resolve("status"))
          .lines()
          .filter(line -> line.matches("(PPid|Umask|SigBlk|SigIgn):.*"))
          .forEach(facts::add);
      try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
        for (Path descriptor : descriptors.toList()) {
          facts.add(descriptor.getFileName() + " -> " + Files.readSymbolicLink(descriptor));
        }
      }
      return facts;
    }
  }

  private void replaceJava(String script) throws IOException {
    Path java = Files.createDirectory(directory.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\n" + script + "\n").toFile().setExecutable(true);
    launcher.with("JAVA_HOME", directory);
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file, ISO_8859_1);
  }

  private static Map<String, String> generatedSecrets() {
    Random random = new Random(1);
    Map<String, String> secrets =
        new TreeMap<>(Map.of("EMPTY", "", "L", "\u00e9".repeat(65_534) + "\n"));
    for (String name : List.of("S0", "S1", "S2", "UID", "RANDOM", "PS4")) {
      secrets.put(
          name,
          random
              .ints(200, 0, PIECES.length)
              .mapToObj(i -> PIECES[i])
              .collect(Collectors.joining("", MARK, "\n\n")));
    }
    return secrets;
  }
}
