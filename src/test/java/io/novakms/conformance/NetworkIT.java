package io.novakms.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.cli.DevApps;
import io.novakms.cli.Main;
import io.novakms.conformance.TransportFailuresIT.Subject;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.testing.ClientJars;
import io.novakms.testing.Jvm;
import io.novakms.tool.SettingsFile;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Every client and the command handle {@linkplain NetworkCase a company's network} alike. An error
 * names the hop that failed, and its advice works. Each call has a process of its own, which takes
 * all settings from its environment.
 */
@Tag("ci")
class NetworkIT {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration DEADLINE = Duration.ofSeconds(90);
  private static final Duration BRIEF = Duration.ofSeconds(10);

  /** A client may read the registry with several requests at once, and check for a restart. */
  private static final int MAX_ATTEMPTS = 3;

  @TempDir private static Path directory;
  private static DevCluster cluster;
  private static Map<String, String> settings;
  private static CompanyNetwork network;
  private static String javaClassPath;

  @BeforeAll
  static void start() throws Exception {
    cluster = new DevSetup().start();
    DevApps.app(cluster, 0).put("present", "value".getBytes(UTF_8), 0);
    settings = SettingsFile.read(DevSetup.settingsFile(cluster));
    network = new CompanyNetwork(cluster.url(), URI.create(settings.get("NODE_URL")), directory);
    assumeTrue(
        run(network.inside(Map.of(), List.of("true"))) == 0
            || "required".equals(System.getProperty("kms.enclave")),
        "networks were NOT tested: that needs user namespaces");
    javaClassPath =
        Stream.concat(Stream.of(directory), ClientJars.all().stream())
            .map(Path::toString)
            .collect(Collectors.joining(File.pathSeparator));
    String[] compile = {
      "-cp", javaClassPath, "-d", directory.toString(), "clients/java/Conformance.java"
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, compile)).isZero();
  }

  @AfterAll
  static void stop() throws IOException {
    network.close();
    cluster.close();
  }

  static Stream<Arguments> common() {
    return forEachSubject(NetworkCase.common());
  }

  static Stream<Arguments> further() {
    return forEachSubject(NetworkCase.further());
  }

  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("common")
  void commonNetworkWorksOrIsExplained(Subject subject, NetworkCase row) throws Exception {
    check(subject, row);
  }

  @Tag("long")
  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("further")
  void otherNetworkWorksOrIsExplained(Subject subject, NetworkCase row) throws Exception {
    assumeTrue(network.hasIpv6() || !row.node().contains("dual"), "this machine has no IPv6");
    check(subject, row);
  }

  @ParameterizedTest
  @EnumSource
  void refusalCarriesTheRequestId(Subject subject) throws Exception {
    ObjectNode put = call("put", DEADLINE).put("value", "dg==").put("if_absent", true);

    JsonNode answer = ask(subject, NetworkCase.direct(), put);

    String id =
        network
            .report()
            .path("requestIds")
            .valueStream()
            .reduce((earlier, later) -> later)
            .orElseThrow()
            .asString();
    assertThat(answer.path("request_id").asString()).as("%s", answer).isEqualTo(id);
    assertThat(answer.path("message").asString()).contains("[request " + id + "]");
  }

  private static Stream<Arguments> forEachSubject(List<NetworkCase> rows) {
    return Stream.of(Subject.values())
        .flatMap(subject -> rows.stream().map(row -> Arguments.of(subject, row)));
  }

  private static void check(Subject subject, NetworkCase given) throws Exception {
    boolean isJvm = subject == Subject.JAVA || subject == Subject.COMMAND;
    NetworkCase row = isJvm ? given.withoutSecureProxies() : given;
    boolean mustGiveUp = !row.words().isEmpty() && !row.isLasting();

    JsonNode answer = ask(subject, row, call("get", mustGiveUp ? BRIEF : DEADLINE));

    JsonNode seen = network.report();
    assertThat(seen.path("isExposed").asBoolean()).as("plain HTTP to a TLS proxy").isFalse();
    assertThat(answer.toString()).doesNotContain("made-up");
    if (row.words().isEmpty()) {
      assertThat(answer.path("value").asString()).as("%s: %s", row, answer).isEqualTo("dmFsdWU=");
    }
    for (String word : row.words()) {
      assertThat(answer.path("message").asString()).containsIgnoringCase(network.filled(word));
    }
    if (row.isLasting()) {
      assertThat(seen.path("proxied").asInt()).isLessThanOrEqualTo(MAX_ATTEMPTS);
    }
    if (row.advised().isPresent()) {
      check(subject, row.advised().get());
    }
  }

  private static ObjectNode call(String name, Duration deadline) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("do", name)
        .put("key", "present")
        .put("deadline_ms", deadline.toMillis());
  }

  private static JsonNode ask(Subject subject, NetworkCase row, ObjectNode call) throws Exception {
    network.play(row);
    Map<String, String> environment = environment(subject, row);
    List<String> command = command(subject, row);
    if (subject == Subject.COMMAND) {
      return askCommand(environment, command, call);
    }
    try (Client client =
        new ClientProcess(ClientProcess.line(network.inside(environment, command)))) {
      client.ask(call.objectNode().put("do", "connect").put("mode", "configured"), PATIENCE);
      return client.ask(call, PATIENCE);
    }
  }

  private static JsonNode askCommand(
      Map<String, String> environment, List<String> command, ObjectNode call) throws Exception {
    List<String> words = new ArrayList<>(command);
    words.addAll(List.of("kv", call.path("do").asString(), "present", "--json"));
    if (call.has("if_absent")) {
      words.add("--if-absent");
    }
    run(network.inside(environment, words));
    List<String> lines = Files.readAllLines(directory.resolve("output"));
    return StrictJson.object(lines.get(lines.size() - 1));
  }

  private static Map<String, String> environment(Subject subject, NetworkCase row)
      throws IOException {
    Path keys = cluster.apps().get(0).files().directory();
    String provider = network.filled(row.provider()) + "/rpc";
    boolean isCommand = subject == Subject.COMMAND;
    Map<String, String> all = new HashMap<>(Map.of("NOVA_KMS_CLIENT_CLUSTER_KEY", "none"));
    if (isCommand) {
      all.putAll(settings);
      all.put("NODE_URL", provider);
      all.put("NOVA_KMS_APP_KEYS", keys.toString());
      // Without a list of nodes from an earlier row.
      all.put("XDG_CACHE_HOME", Files.createTempDirectory(directory, "cache").toString());
    } else {
      Map.of(
              "VIA", "nodes",
              "RPC_URL", provider,
              "REGISTRY", settings.get("NOVA_APP_REGISTRY_ADDRESS"),
              "KMS_APP_ID", settings.get("KMS_APP_ID"),
              "WALLET_KEY_FILE", keys.resolve("wallet.key").toString(),
              "TEE_KEY_FILE", keys.resolve("tee.key").toString())
          .forEach((name, value) -> all.put("NOVA_KMS_CLIENT_" + name, value));
    }
    Map<String, String> names =
        Map.of(
            NetworkCase.CA_FILE,
            isCommand ? "KMS_CA_FILE" : "NOVA_KMS_CLIENT_CA_FILE",
            NetworkCase.PUBLIC_CA,
            subject == Subject.TYPESCRIPT ? "NODE_EXTRA_CA_CERTS" : "SSL_CERT_FILE");
    row.environment()
        .forEach((name, value) -> all.put(names.getOrDefault(name, name), network.filled(value)));
    return all;
  }

  private static List<String> command(Subject subject, NetworkCase row) {
    return switch (subject) {
      case COMMAND -> java(row, System.getProperty("java.class.path"), Main.class.getName());
      case JAVA -> java(row, javaClassPath, "Conformance");
      case PYTHON -> python("--blocking");
      case PYTHON_ASYNC -> python("--async");
      case TYPESCRIPT -> {
        assumeTrue(
            Files.isDirectory(Path.of("clients", "typescript", "dist"))
                || "required".equals(System.getProperty("kms.typescript")),
            "the client for TypeScript was NOT tested: build it first");
        yield List.of("node", "clients/typescript/conformance.mjs");
      }
    };
  }

  private static List<String> java(NetworkCase row, String classPath, String main) {
    List<String> arguments = new ArrayList<>(List.of("-cp", classPath, main));
    if (row.environment().containsKey(NetworkCase.PUBLIC_CA)) {
      arguments.add(0, "-Djavax.net.ssl.trustStore=" + network.trustStore());
    }
    return Jvm.line(arguments);
  }

  private static List<String> python(String kind) {
    String python = System.getProperty("kms.python", "");
    assumeFalse(python.isEmpty(), "the client for Python was NOT tested: see -Dkms.python");
    return List.of(python, "clients/python/conformance.py", kind);
  }

  /** Runs a command with a short input, writes both outputs to a file, and returns its status. */
  private static int run(List<String> command) throws Exception {
    Process process =
        new ProcessBuilder(command)
            .redirectInput(Files.writeString(directory.resolve("input"), "value").toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
    try {
      assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
      return process.exitValue();
    } finally {
      process.destroyForcibly();
    }
  }
}
