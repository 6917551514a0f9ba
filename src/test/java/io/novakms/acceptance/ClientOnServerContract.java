package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.Test;

/**
 * An app with the client library starts while the cluster is away, says so, and has its values as
 * soon as the cluster is back.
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
    Map<String, String> stored = new HashMap<>(values);
    stored.putAll(Map.of("db.password", "hunter2", "nova-kms/secrets/openai.key", "sk-${1"));
    Process server = start(plan, war(plan), port, settings, log);
    try {
      await()
          .atMost(START)
          .failFast("the server ended; see " + log, () -> !server.isAlive())
          .untilAsserted(() -> assertThat(page(port, "configured")).startsWith("not now: "));
      assertThat(page(port, "asked")).startsWith("not now: ");
      assertThat(Files.readString(log, StandardCharsets.ISO_8859_1))
          .contains("Nova KMS can't give nova-kms/db.password now");

      LocalServer cluster = cluster(runtime, stored);
      try {
        await()
            .atMost(SingleNode.SOON)
            .untilAsserted(() -> assertThat(page(port, "configured")).isEqualTo("hunter2"));
        assertThat(page(port, "asked")).isEqualTo("hunter2");
        assertThat(page(port, "secret")).isEqualTo("sk-${1");
        values.forEach((key, value) -> assertThat(page(port, "values/" + key)).isEqualTo(value));
      } finally {
        cluster.close();
      }
    } finally {
      server.descendants().forEach(ProcessHandle::destroyForcibly);
      server.destroyForcibly().onExit().join();
    }
  }

  private static Path war(ServerPlan plan) throws IOException {
    Path war = plan.file("app.war");
    WebArchive app = ShrinkWrap.create(WebArchive.class);
    Path classes = compiled(plan);
    app.addAsResource(classes.resolve("io").toFile(), "io");
    app.addAsResource(
        new StringAsset("nova-kms.client.via=capsule\n"),
        "META-INF/microprofile-config.properties");
    for (Path jar : ClientJars.all()) {
      app.addAsLibrary(jar.toFile());
    }
    app.as(ZipExporter.class).exportTo(war.toFile(), true);
    return war;
  }

  /** Compiles the app against the packaged client, which this project does not depend on. */
  private static Path compiled(ServerPlan plan) throws IOException {
    Path classes = Files.createDirectories(plan.file("app-classes"));
    String classPath =
        Stream.concat(
                ClientJars.all().stream().map(Path::toString),
                Stream.of(System.getProperty("java.class.path")))
            .collect(Collectors.joining(File.pathSeparator));
    List<String> arguments = new ArrayList<>(List.of("--release", "17", "-proc:none"));
    arguments.addAll(List.of("-cp", classPath, "-d", classes.toString()));
    for (String name : List.of("PasswordApp", "PasswordPage")) {
      arguments.add("src/test/resources/client-app/" + name + ".java");
    }
    String[] line = arguments.toArray(String[]::new);
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, line)).isZero();
    return classes;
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
                  new ObjectMapper().readTree(exchange.getRequestBody()).path("key").asText();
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
  private static String page(int port, String name) {
    URI url = URI.create("http://127.0.0.1:" + port + "/app/" + name);
    HttpRequest request = HttpRequest.newBuilder(url).timeout(Duration.ofSeconds(30)).build();
    try {
      HttpResponse<String> answer =
          HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
      return answer.statusCode() == 200 ? answer.body() : "";
    } catch (IOException e) {
      return "";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
