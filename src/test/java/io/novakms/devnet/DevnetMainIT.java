package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.model.Ticker;
import io.novakms.testing.Jvm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The command that a developer runs. */
@Tag("ci")
class DevnetMainIT {
  private static final Path DIRECTORY = Path.of("target", "clusters").toAbsolutePath();
  private static final List<String> PASSED_ON =
      List.of(
          "kms.npm",
          "kms.solidity",
          "kms.war",
          "payara.micro.jar",
          "wildfly.home",
          "payara.server.home");

  @Test
  void endsWithZeroAndLeavesNothingRunningOnceAllNodesServe() throws Exception {
    Path directory = DIRECTORY.resolve("devnet-exit");
    Path log = DIRECTORY.resolve("devnet-exit.log");
    Process process = start(directory, log);

    assertThat(process.waitFor(6, TimeUnit.MINUTES)).as("ended by itself").isTrue();

    String output = Files.readString(log);
    assertThat(process.exitValue()).as(output).isZero();
    assertThat(output)
        .contains("1 of 1 nodes serve")
        .doesNotContain("INFO: ")
        .containsPattern("nodes' pages +https://localhost:[0-9]+/console/  node-1")
        .contains("a browser warns of the certificate, unless it trusts ")
        .containsSubsequence("reads the secret through its Capsule runtime", "curl", "Ctrl-C")
        .contains("target/clusters/devnet-exit/devnet.json")
        .contains("nothing is left running");
    JsonNode file = new ObjectMapper().readTree(directory.resolve("devnet.json").toFile());
    assertThat(fieldsOf(file))
        .containsExactly(
            "rpcUrl",
            "chainId",
            "novaAppRegistry",
            "kmsRegistry",
            "kmsAppId",
            "ownerPrivateKey",
            "caCertificate",
            "nodes",
            "apps");
    assertThat(fieldsOf(file.at("/nodes/0")))
        .containsExactly(
            "name", "url", "wallet", "teePubkey", "capsuleApiUrl", "healthUrl", "log", "pid");
    assertThat(file.path("apps")).hasSize(3);
    assertThat(fieldsOf(file.at("/apps/0")))
        .containsExactly(
            "appId",
            "wallet",
            "walletPrivateKey",
            "teePubkey",
            "teePrivateKeyPkcs8",
            "capsuleApiUrl",
            "attestedMeasurement");
    assertThat(ProcessHandle.of(file.at("/nodes/0/pid").asLong())).isEmpty();
  }

  @Tag("long")
  @ParameterizedTest
  @ValueSource(strings = {"wildfly", "payara-server"})
  void playsTheSceneOnAFullServerAndPrintsItsConsole(String server) throws Exception {
    Path directory = DIRECTORY.resolve("devnet-" + server);
    Path log = DIRECTORY.resolve("devnet-" + server + ".log");
    Process process = start(directory, log, "-Ddevnet.server=" + server);

    assertThat(process.waitFor(15, TimeUnit.MINUTES)).as("ended by itself").isTrue();

    String output = Files.readString(log);
    assertThat(process.exitValue()).as(output).isZero();
    assertThat(output)
        .containsPattern("server's console +http://127.0.0.1:[0-9]+  node-1")
        .containsPattern("user admin, password [0-9a-f]{24}");
    assertThat(nodesIn(directory.resolve("devnet.json")))
        .singleElement()
        .satisfies(pid -> assertThat(ProcessHandle.of(pid)).isEmpty());
  }

  @Tag("long")
  @Test
  void killedLauncherLeavesNoNodeBehind() throws Exception {
    Path directory = DIRECTORY.resolve("devnet-killed");
    Process process = start(directory, DIRECTORY.resolve("devnet-killed.log"));
    Path file = directory.resolve("devnet.json");
    try {
      await().atMost(Duration.ofMinutes(2)).until(() -> !nodesIn(file).isEmpty());
    } finally {
      process.destroyForcibly().waitFor();
    }

    List<Long> nodes = nodesIn(file);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> nodes.stream().noneMatch(pid -> ProcessHandle.of(pid).isPresent()));
  }

  @Tag("long")
  @Test
  void endsWithOneAndSaysWhichNodeDoesNotServeAndWhyAndWhereItsLogIs() {
    // The start is late once the node answers, and its time is over once the node has said why.
    Duration timeout = Duration.ofMinutes(10);
    Path directory = DIRECTORY.resolve("devnet-refused");
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    Ticker impatient =
        () -> {
          String shown = output.toString(StandardCharsets.UTF_8);
          Duration late = shown.contains("are running") ? Duration.ofMinutes(2) : Duration.ZERO;
          return System.nanoTime()
              + (shown.contains("awaiting_bootstrap") ? timeout : late).toNanos();
        };
    DevnetMain main =
        new DevnetMain(
            new DevnetMain.Settings(
                Devnet.Options.in(directory).with("KMS_BOOTSTRAP", "wait"),
                1,
                DevnetMain.Settings.Play.DAILY,
                true,
                timeout,
                ServerKind.PAYARA_MICRO),
            new PrintStream(output, true, StandardCharsets.UTF_8),
            impatient);

    int status = main.run();

    String reported = output.toString(StandardCharsets.UTF_8);
    assertThat(status).as(reported).isEqualTo(1);
    assertThat(reported)
        .contains("node-1 does not serve: 503, awaiting_bootstrap")
        .contains("target/clusters/devnet-refused/node-1/node.log")
        .contains("nothing is left running");
  }

  private static Process start(Path directory, Path log, String... more) throws IOException {
    Files.createDirectories(DIRECTORY);
    List<String> options = new ArrayList<>(List.of(more));
    for (String name : PASSED_ON) {
      if (System.getProperty(name) != null) {
        options.add("-D" + name + "=" + System.getProperty(name));
      }
    }
    options.add("-Ddevnet.directory=" + directory);
    options.addAll(List.of("-Ddevnet.exit=true", "-Ddevnet.nodes=1", "-Ddevnet.timeout=300"));
    return Jvm.of(options, DevnetMain.class)
        .redirectErrorStream(true)
        .redirectOutput(log.toFile())
        .start();
  }

  private static List<Long> nodesIn(Path file) throws IOException {
    List<Long> pids = new ArrayList<>();
    if (Files.exists(file)) {
      JsonNode nodes = new ObjectMapper().readTree(file.toFile()).path("nodes");
      nodes.forEach(node -> pids.add(node.path("pid").asLong()));
    }
    return pids;
  }

  private static List<String> fieldsOf(JsonNode object) {
    List<String> names = new ArrayList<>();
    object.propertyNames().forEach(names::add);
    return names;
  }
}
