package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.Sha256;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Dockerfile of each server, as a parser reads it. */
class DockerfilesTest {
  private static final Map<String, Dockerfile> PARSED = new HashMap<>();

  /** Once, since the parser is a process. */
  @BeforeAll
  static void parse() throws IOException, InterruptedException {
    for (String server : ServerConfig.SERVERS) {
      PARSED.put(server, Dockerfile.read("docker/Dockerfile." + server));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara-micro", "payara-server", "wildfly"})
  void linterHasNothingToSay(String server) {
    assertThat(PARSED.get(server).reported()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara-micro", "payara-server", "wildfly"})
  void containerRunsWithoutRootAndIsToldToEnd(String server) {
    Dockerfile file = PARSED.get(server);

    assertThat(file.all("USER")).containsExactly("10001:10001");
    assertThat(file.all("STOPSIGNAL")).containsExactly("SIGTERM");
    assertThat(file.all("EXPOSE")).containsExactly("8443");
    assertThat(file.all("ENTRYPOINT")).singleElement().asString().startsWith("[\"");
    assertThat(file.all("HEALTHCHECK"))
        .singleElement()
        .asString()
        .contains("CMD [\"java\"", "/health/live\"]");
  }

  /** OpenShift runs a container as a user that no image knows, in group 0. */
  @ParameterizedTest
  @ValueSource(strings = {"payara-micro", "payara-server", "wildfly"})
  void groupZeroMayDoWhatTheUserMay(String server) {
    List<String> runs = PARSED.get(server).all("RUN");
    List<String> owned =
        ServerConfig.read("docker/Dockerfile." + server)
            .lines()
            .filter(line -> line.contains("--chown="))
            .toList();

    assertThat(runs)
        .anyMatch(line -> line.contains("install -d -o 10001 -g 0 -m 770 /var/lib/nova-kms"));
    assertThat(owned)
        .hasSize(server.equals("payara-micro") ? 0 : 1)
        .allSatisfy(
            line -> {
              assertThat(line).contains("--chown=10001:0 ");
              String home = line.substring(line.lastIndexOf(' ') + 1);
              assertThat(runs).anyMatch(run -> run.contains("chmod -R g=u " + home));
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara-micro", "payara-server", "wildfly"})
  void whatIsCopiedOrNamedIsThere(String server) {
    Dockerfile file = PARSED.get(server);

    assertThat(file.copied())
        .filteredOn(source -> source.startsWith("server-config/"))
        .isNotEmpty()
        .allSatisfy(source -> assertThat(Path.of(source)).exists());
    assertThat(ServerConfig.namedIn(String.join(" ", file.all("ENTRYPOINT"))))
        .allMatch(Files::exists);
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara-micro", "payara-server", "wildfly"})
  void ignoreFileLetsInWhatIsCopied(String server) throws IOException {
    List<PathMatcher> letIn =
        Files.readAllLines(Path.of(".dockerignore")).stream()
            .filter(line -> line.startsWith("!"))
            .map(line -> FileSystems.getDefault().getPathMatcher("glob:" + line.substring(1)))
            .toList();

    assertThat(PARSED.get(server).copied())
        .as("the sources, of which a release archive has none in target")
        .noneMatch(source -> source.startsWith("target/"))
        .map(source -> source.replace("${FILES}", "target"))
        .filteredOn(source -> source.startsWith("target/"))
        .isNotEmpty()
        .allMatch(source -> letIn.stream().anyMatch(one -> one.matches(Path.of(source))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara-micro", "payara-server", "wildfly"})
  void noInstructionHoldsASecret(String server) {
    Dockerfile file = PARSED.get(server);

    assertThat(Stream.of("ARG", "ENV").flatMap(keyword -> file.all(keyword).stream()))
        .noneMatch(line -> line.matches("(?i).*(password|token|secret).*"));
    assertThat(file.all("COPY")).noneMatch(line -> line.matches(".*(\\.p12|\\.env).*"));
  }

  @Test
  void developmentImageRunsTheCommandWithoutRoot() throws IOException, InterruptedException {
    Dockerfile file = Dockerfile.read("docker/Dockerfile.dev");

    assertThat(file.reported()).isEmpty();
    assertThat(file.all("USER")).containsExactly("10001:10001");
    assertThat(file.all("ENTRYPOINT")).containsExactly("[\"nova-kms\", \"dev\"]");
    assertThat(Files.readAllLines(Path.of(".dockerignore"))).contains("!target/bin", "!target/lib");
  }

  /** WildFly refuses a configuration that names a variable which is not there. */
  @Test
  void wildFlyIsSetUpWithEveryVariableThatItsConfigurationNames() {
    List<String> names =
        Pattern.compile("\\$\\{env\\.(\\w+)}")
            .matcher(ServerConfig.read("wildfly/server.cli"))
            .results()
            .map(match -> match.group(1))
            .distinct()
            .toList();

    assertThat(names).isNotEmpty();
    assertThat(PARSED.get("wildfly").all("RUN"))
        .filteredOn(line -> line.contains("jboss-cli.sh"))
        .isNotEmpty()
        .allSatisfy(line -> assertThat(names).allMatch(name -> line.contains(name + "=")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara-server", "wildfly"})
  void serversVersionAndChecksumHaveNoDefault(String server) {
    String name = server.equals("wildfly") ? "WILDFLY" : "PAYARA";

    assertThat(ServerConfig.read("docker/Dockerfile." + server).lines())
        .contains("ARG " + name + "_VERSION", "ARG " + name + "_SHA256");
  }

  @Test
  void checksumOfPayaraMicroIsThatOfTheBuild() throws Exception {
    byte[] jar =
        Files.readAllBytes(
            Path.of(System.getProperty("payara.micro.jar", "target/server/payara-micro.jar")));

    assertThat(ServerConfig.read("docker/Dockerfile.payara-micro").lines())
        .contains("ARG PAYARA_MICRO_SHA256=" + Sha256.hexOf(jar));
  }
}
