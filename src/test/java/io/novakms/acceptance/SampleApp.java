package io.novakms.acceptance;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.devnet.Directories;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.OrphanGuard;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The Java client's sample as Maven has packaged it, started by its documented command. */
final class SampleApp {
  static final Path SOURCES = Path.of("clients/java/sample").toAbsolutePath();
  static final Path WAR = SOURCES.resolve("target/shop.war");
  static final Duration DEADLINE = Duration.ofMinutes(5);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final int port = FreePorts.consecutive(5);
  private final String server;
  private final Path directory;
  private final Process script;

  SampleApp(String server, Path installation) {
    this.server = server;
    directory = Path.of("target/acceptance/sample-on-" + server).toAbsolutePath();
    Directories.delete(directory);
    Directories.make(directory);
    script =
        command(SOURCES.resolve("run.sh").toString(), server)
            .with(
                Map.of(
                    "SHOP_PORT", Integer.toString(port),
                    "SHOP_SERVER", installation.toAbsolutePath().toString(),
                    "SHOP_WAR", WAR.toString()))
            .start(directory.resolve("run.log"));
  }

  void awaitReady() throws IOException {
    await()
        .atMost(DEADLINE.multipliedBy(3))
        .until(() -> !script.isAlive() || printed().contains("Ready."));
    assumeTrue(
        "required".equals(System.getProperty("kms.postgres"))
            || !printed().contains("pg_ctl is not on the PATH"),
        "PostgreSQL is not installed");
    if (!script.isAlive()) {
      throw new IllegalStateException(printed());
    }
    script.descendants().forEach(OrphanGuard.ofThisJvm()::add);
  }

  String printed() throws IOException {
    return Files.readString(directory.resolve("run.log"));
  }

  /** Returns a file that the script or the server has written. */
  Path file(String name) {
    return SOURCES.resolve("target").resolve(server).resolve(name);
  }

  /** Returns commands for the second shell of the guide. */
  Command shell(String commands) {
    return command("bash", "-ec", ". \"$0\"\n" + commands, file("env").toString());
  }

  String sql(String statement) {
    return shell("psql -XAtqc \"$SQL\"").with(Map.of("SQL", statement)).run(DEADLINE).strip();
  }

  CompletableFuture<HttpResponse<String>> get(String path) {
    return send(request(port, path));
  }

  HttpResponse<String> add(String customer) {
    return send(request(port, "/shop/customers")
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(customer)))
        .join();
  }

  /** Returns how many requests for keys and values the node has answered. */
  long requestsToNode() {
    return send(request(port + 2, "/prometheus"))
        .join()
        .body()
        .lines()
        .filter(
            line ->
                line.startsWith("nova_kms_http_request_duration_seconds_count")
                    && line.contains("route=\"/kms/"))
        .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  /** Returns the names of the threads of Java's HTTP clients in WildFly. */
  Set<String> httpClientThreads() {
    long wildfly =
        script
            .descendants()
            .filter(process -> process.info().commandLine().orElse("").contains("jboss-modules"))
            .findFirst()
            .orElseThrow()
            .pid();
    String jcmd = Jdks.ofThisTest().resolve("bin/jcmd").toString();
    return Pattern.compile("HttpClient-\\d+-SelectorManager")
        .matcher(command(jcmd, Long.toString(wildfly), "Thread.print").run(DEADLINE))
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toSet());
  }

  /** Stops the script, and returns the processes that it has left running. */
  List<ProcessHandle> stop() throws InterruptedException {
    List<ProcessHandle> started = script.descendants().toList();
    script.destroy();
    script.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS);
    List<ProcessHandle> left = started.stream().filter(ProcessHandle::isAlive).toList();
    left.forEach(ProcessHandle::destroyForcibly);
    return left;
  }

  private Command command(String... line) {
    return new Command(List.of(line), directory, Map.of("JAVA_HOME", Jdks.ofThisTest().toString()));
  }

  private static HttpRequest.Builder request(int port, String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).timeout(DEADLINE);
  }

  private CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
    return http.sendAsync(request.build(), BodyHandlers.ofString());
  }
}
