package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.FreePorts;
import io.novakms.testing.ClientJars;
import io.novakms.testing.LocalServer;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * An app with the client library starts while the cluster is away, and has its values as soon as
 * the cluster is back.
 */
interface ClientOnServerContract {
  /** A loaded machine takes minutes for it. */
  Duration START = Duration.ofMinutes(10);

  /** Starts the server with {@code war} at {@code /app} and {@code port} of 127.0.0.1. */
  Process start(ServerPlan plan, Path war, int port, Map<String, String> settings, Path log)
      throws IOException;

  @Test
  default void appStartsWithoutTheClusterAndHasItsValuesOnceItIsBack() throws IOException {
    ServerPlan plan =
        ServerPlan.withoutNode(Path.of("target", "acceptance", getClass().getSimpleName()));
    Path log = plan.file("server.log");
    int port = FreePorts.next();
    int runtime = FreePorts.next();
    Map<String, String> settings =
        Map.of("NOVA_KMS_CLIENT_CAPSULE_URL", "http://127.0.0.1:" + runtime);
    Map<String, String> values = new HashMap<>();
    for (String value : awkwardValues()) {
      values.put("value-" + values.size(), value);
    }
    Map<String, String> stored = new ConcurrentHashMap<>(values);
    stored.putAll(Map.of("db.password", "hunter2", "nova-kms/secrets/openai.key", "sk-${1"));
    Path war = war(plan, "nova-kms.client.via=capsule\n", "PasswordApp", "PasswordPage");
    Process server = start(plan, war, port, settings, log);
    try {
      await()
          .atMost(START)
          .failFast("the server ended; see " + log, () -> !server.isAlive())
          .untilAsserted(() -> assertThat(page(port, "configured")).startsWith("not now: "));
      assertThat(page(port, "asked")).startsWith("not now: ");

      LocalServer cluster = cluster(runtime, stored);
      try {
        await()
            .atMost(SingleNode.SOON)
            .untilAsserted(() -> assertThat(page(port, "configured")).isEqualTo("hunter2"));
        assertThat(page(port, "asked")).isEqualTo("hunter2");
        assertThat(page(port, "secret")).isEqualTo("sk-${1");
        values.forEach((key, value) -> assertThat(page(port, "values/" + key)).isEqualTo(value));
        assertThat(page(port, "json")).contains("version").doesNotContain("bytes");

        stored.put("nova-kms/secrets/openai.key", "replaced");
        assertThat(page(port, "secret")).isEqualTo("replaced");
      } finally {
        cluster.close();
      }
      assertThat(page(port, "secret")).isEqualTo("replaced");
      await()
          .atMost(SingleNode.SOON)
          .untilAsserted(
              () ->
                  assertThat(Files.readString(log, StandardCharsets.ISO_8859_1))
                      .contains("the last value of nova-kms-secret/openai.key is used"));
    } finally {
      server.descendants().forEach(ProcessHandle::destroyForcibly);
      server.destroyForcibly().onExit().join();
    }
  }

  /** The server gets the key as the guide says: from the app's key set, or as PEM. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  default void microProfileJwtAcceptsTheAppsTokens(boolean isKeySet) throws IOException {
    String name = getClass().getSimpleName() + (isKeySet ? "-key-set" : "-pem");
    ServerPlan plan = ServerPlan.withoutNode(Path.of("target", "acceptance", name));
    Path log = plan.file("server.log");
    int port = FreePorts.next();
    try (DevCluster dev = new DevSetup().start()) {
      Map<String, String> settings = new HashMap<>();
      TestShell shell = new TestShell();
      for (Map.Entry<String, JsonNode> variable : dev.description().get("env").properties()) {
        settings.put(variable.getKey(), variable.getValue().asString());
        shell.with(variable.getKey(), variable.getValue().asString());
      }
      shell.piping("stored").run("kv", "put", "settings").ok();
      String pem =
          shell
              .run("key", "show", "tokens-1", "--app", 2, "--algorithm", "p256", "--pem")
              .ok()
              .out();
      String location =
          isKeySet
              ? "http://127.0.0.1:" + port + "/app/jwks.json"
              : Files.writeString(plan.file("key.pem"), pem).toUri().toString();
      String config = guideBlock("properties").replaceFirst("(?<=location=).*", location);
      assertThat(Files.readString(Path.of("src/test/resources/client-app/TokenApp.java")))
          .containsIgnoringWhitespaces(guideBlock("java"));
      Process server = start(plan, war(plan, config, "TokenApp"), port, settings, log);
      try {
        String token =
            await()
                .atMost(START)
                .failFast("the server ended; see " + log, () -> !server.isAlive())
                .until(() -> page(port, "token"), text -> !text.isEmpty());
        String other = page(port, "token");
        String altered = token.replaceFirst("[^.]*$", "") + other.replaceFirst(".*\\.", "");

        assertThat(page(port, "me", "Authorization", "Bearer " + token)).isEqualTo("ada");
        assertThat(status(port, "orders", "Authorization", "Bearer " + token)).isEqualTo(200);
        assertThat(List.of(status(port, "orders"), status(port, "admin")))
            .as("callers without a token")
            .isSubsetOf(401, 403);
        assertThat(status(port, "admin", "Authorization", "Bearer " + token))
            .as("a caller without the role")
            .isEqualTo(403);
        assertThat(status(port, "orders", "Authorization", "Bearer " + altered))
            .as("a caller with another token's signature")
            .isEqualTo(401);
        // The variables of the nova-kms command do not stand in for the app's values.
        assertThat(settings).containsKeys("NOVA_KMS_SETTINGS", "NOVA_KMS_KEY_FILE");
        assertThat(page(port, "values/settings")).isEqualTo("stored");
        assertThat(page(port, "values/key-file")).isEqualTo("unset");
        if (isKeySet) {
          assertReplacedKeyIsNoticed(port, token);
        }
      } finally {
        server.descendants().forEach(ProcessHandle::destroyForcibly);
        server.destroyForcibly().onExit().join();
      }
    }
  }

  /**
   * Without the key set's header, both servers accept the former key for longer than this waits.
   */
  private static void assertReplacedKeyIsNoticed(int port, String former) {
    String next = page(port, "replace-key");
    // The former key comes first, because an unknown key makes WildFly read the key set again.
    await()
        .atMost(SingleNode.SOON)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> status(port, "orders", "Authorization", "Bearer " + former) != 200);
    assertThat(page(port, "me", "Authorization", "Bearer " + next)).isEqualTo("ada");
  }

  private static String guideBlock(String language) throws IOException {
    return Files.readString(Path.of("docs/guide/signing.md"))
        .split("```" + language + "\n")[1]
        .split("```")[0];
  }

  private static Path war(ServerPlan plan, String config, String... sources) throws IOException {
    Path war = plan.file("app.war");
    WebArchive app = ShrinkWrap.create(WebArchive.class);
    Path classes = compiled(plan, sources);
    app.addAsResource(classes.resolve("io").toFile(), "io");
    app.addAsResource(new StringAsset(config), "META-INF/microprofile-config.properties");
    for (Path jar : libraries()) {
      app.addAsLibrary(jar.toFile());
    }
    app.as(ZipExporter.class).exportTo(war.toFile(), true);
    return war;
  }

  /** Returns what Maven gives an app that declares an old Jackson 2 beside the client. */
  private static List<Path> libraries() throws IOException {
    try (Stream<Path> own = Files.list(Path.of("clients/java/target/jackson-2"))) {
      return Stream.concat(
              own,
              ClientJars.all().stream()
                  .filter(jar -> !jar.getFileName().toString().startsWith("jackson-annotations")))
          .toList();
    }
  }

  /** Compiles the app against the packaged client, which this project does not depend on. */
  private static Path compiled(ServerPlan plan, String... sources) throws IOException {
    Path classes = Files.createDirectories(plan.file("app-classes"));
    String classPath =
        Stream.concat(
                libraries().stream().map(Path::toString),
                Stream.of(System.getProperty("java.class.path"), jwtApi()))
            .collect(Collectors.joining(File.pathSeparator));
    List<String> arguments = new ArrayList<>(List.of("--release", "25", "-proc:none"));
    arguments.addAll(List.of("-cp", classPath, "-d", classes.toString()));
    for (String name : sources) {
      arguments.add("src/test/resources/client-app/" + name + ".java");
    }
    String[] line = arguments.toArray(String[]::new);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, line)).isZero();
    return classes;
  }

  /** Returns WildFly's copy of the API of MicroProfile JWT, which only these apps need. */
  private static String jwtApi() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of(System.getProperty("wildfly.home"), "modules"))) {
      return files
          .map(Path::toString)
          .filter(file -> file.matches(".*microprofile-jwt-auth-api.*\\.jar"))
          .findFirst()
          .orElseThrow();
    }
  }

  /** Returns values that MicroProfile Config would take for expressions or escapes. */
  private static List<String> awkwardValues() throws IOException {
    File file = new File("src/test/resources/vectors/config-values.json");
    List<String> values = new ObjectMapper().readValue(file, new TypeReference<>() {});
    values.addAll(List.of("a\\{b\\}", "\\\\${a}", "$", "${", "}$"));
    return values;
  }

  /** What the app gets of the cluster: the Capsule runtime's answer. */
  private static LocalServer cluster(int port, Map<String, String> stored) {
    return LocalServer.http(port)
        .route(
            "/v1/kms/kv/get",
            exchange -> {
              String key =
                  new ObjectMapper().readTree(exchange.getRequestBody()).path("key").asString();
              byte[] value = stored.get(key).getBytes(StandardCharsets.UTF_8);
              LocalServer.send(
                  exchange,
                  200,
                  "{\"found\":true,\"value\":\""
                      + Base64.getEncoder().encodeToString(value)
                      + "\"}");
            })
        .start();
  }

  /** Empty while the server does not answer. */
  private static String page(int port, String name, String... header) {
    return get(port, name, header)
        .filter(answer -> answer.statusCode() == 200)
        .map(HttpResponse::body)
        .orElse("");
  }

  private static int status(int port, String name, String... header) {
    return get(port, name, header).orElseThrow().statusCode();
  }

  /** Returns the app's response, or nothing if the server can't be reached. */
  private static Optional<HttpResponse<String>> get(int port, String name, String... header) {
    URI url = URI.create("http://127.0.0.1:" + port + "/app/" + name);
    HttpRequest.Builder request = HttpRequest.newBuilder(url).timeout(Duration.ofMinutes(2));
    if (header.length > 0) {
      request.headers(header);
    }
    try {
      return Optional.of(
          HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString()));
    } catch (IOException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
