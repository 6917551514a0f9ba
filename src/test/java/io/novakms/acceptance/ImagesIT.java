package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.crypto.Sha256;
import io.novakms.devnet.Directories;
import io.novakms.testing.Program;
import io.novakms.testing.TestApp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The images of {@code server-config/docker}: each is built from this checkout, on a base of
 * Debian's packages, and brings up a node. What is made is removed, but for a base that was there.
 */
@Tag("long")
class ImagesIT {
  private static final Path DIRECTORY = Path.of("target", "acceptance", "images").toAbsolutePath();
  private static final Path ROOT = Path.of("").toAbsolutePath();
  private static final Duration BUILD = Duration.ofMinutes(20);
  private static final List<String> TOOLS =
      List.of("podman", "buildah", "runc", "debootstrap", "nsenter");

  /** With {@code -jdk} the base of the build, and with {@code -jre} that of the server. */
  private static final String BASE = "localhost/nova-kms-java:25";

  private static final String BUILT = "localhost/nova-kms-test";

  /** The name of the development container, and of its volume. */
  private static final String DEVELOPMENT = "nova-kms-test-dev";

  private static boolean isBaseOurs;

  @BeforeAll
  static void makeBase() {
    assumeTrue(
        System.getProperty("user.name").equals("root")
            && TOOLS.stream().allMatch(Program::isInstalled),
        "images are built by root, with " + TOOLS);
    Directories.delete(DIRECTORY);
    Directories.make(DIRECTORY);
    if (run("podman", "images", "--quiet", BASE + "-jdk").isBlank()) {
      isBaseOurs = true;
      String system = DIRECTORY.resolve("system").toString();
      run(
          "debootstrap",
          "--variant=minbase",
          "--include=openjdk-25-jdk-headless,ca-certificates",
          "trixie",
          system);
      run("sh", "-c", "tar -C '" + system + "' -c . | podman import - " + BASE + "-jdk");
      run(ROOT.resolve("src/test/images/jre.sh").toString(), BASE);
      Directories.delete(Path.of(system));
    }
  }

  @AfterAll
  static void removeBase() {
    if (isBaseOurs) {
      run("podman", "rmi", "--force", BASE + "-jre", BASE + "-jdk");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "payara-micro, 8081, ",
    "payara-server, 8081, fish.payara.distributions:payara:%s:zip",
    "wildfly, 9990, org.wildfly:wildfly-dist:%s:zip"
  })
  void imageIsBuiltAndBringsUpANodeThatEndsInGoodOrder(
      String server, int healthPort, String distribution) throws Exception {
    String image = BUILT + ":" + server;
    build(server, image, distribution == null ? new String[0] : fetchServer(server, distribution));
    try (SingleNode node =
        SingleNode.prepare(
            "image-" + server, Jdks.ofThisTest(), plan -> new Container(plan, image, healthPort))) {
      node.server().start();
      node.register();
      node.awaitServing();
      TestApp app = node.newApp("image");

      assertThat(app.send("PUT", TestApp.DATA, TestApp.value("key", "kept")).answer().status())
          .isEqualTo(200);
      assertThat(app.get(TestApp.DATA + "?key=key").answer().status()).isEqualTo(200);
      assertThat(node.health("ready")).isEqualTo(200);
      node.server().stop();
      assertThat(((Container) node.server()).exitStatusAfterKilledJvm())
          .as("the status that makes a supervisor restart the container")
          .isNotIn(0, 143);
    } finally {
      run("podman", "rmi", "--force", image);
    }
  }

  @Test
  void developmentImageKeepsAValueInItsVolumeAcrossContainers() {
    String image = BUILT + ":dev";
    build("dev", image, "--build-arg=FILES=target");
    try {
      inDevelopmentContainer(image, "printf hello | nova-kms kv put greeting");

      assertThat(inDevelopmentContainer(image, "nova-kms kv get greeting")).contains("hello");
    } finally {
      run("podman", "rmi", "--force", image);
      run("podman", "volume", "rm", "--force", DEVELOPMENT);
    }
  }

  @Test
  void commandImageRunsReadOnlyAndWithoutPrivileges() {
    String image = BUILT + ":command";
    build("command", image, "--build-arg=FILES=target");
    try {
      String printed =
          podman(
              "run",
              "--rm",
              "--network=none",
              "--ulimit=nofile=20000:20000",
              "--ulimit=nproc=20000:20000",
              "--read-only",
              "--cap-drop=ALL",
              "--tmpfs=/tmp:exec",
              image,
              "init-app",
              "/tmp/app");

      assertThat(printed).containsPattern("wallet +0x\\p{XDigit}{40}");
    } finally {
      run("podman", "rmi", "--force", image);
    }
  }

  /** Starts a container, runs {@code command} in it as its first app, and removes it. */
  private static String inDevelopmentContainer(String image, String command) {
    podman(
        "run",
        "--detach",
        "--name=" + DEVELOPMENT,
        "--network=none",
        "--ulimit=nofile=20000:20000",
        "--ulimit=nproc=20000:20000",
        "--volume=" + DEVELOPMENT + ":/data",
        image,
        "--data=/data");
    try {
      String environment =
          await()
              .atMost(SingleNode.SOON)
              .pollInterval(Duration.ofSeconds(1))
              .until(
                  () -> run("sh", "-c", "podman logs " + DEVELOPMENT + " 2> /dev/null"),
                  printed -> printed.contains("export "));
      String printed = podman("exec", DEVELOPMENT, "sh", "-c", environment + "\n" + command);
      podman("stop", "--time=60", DEVELOPMENT);
      // 137 would mean that the command ignored SIGTERM, and was killed.
      assertThat(podman("inspect", "--format=exit {{.State.ExitCode}}", DEVELOPMENT))
          .containsPattern("exit (0|143)");
      return printed;
    } finally {
      podman("rm", "--force", "--time=0", DEVELOPMENT);
    }
  }

  private static void build(String name, String image, String... options) {
    List<String> line =
        new ArrayList<>(
            List.of(
                "buildah",
                "bud",
                "--isolation=chroot",
                // The other format has no health check.
                "--format=docker",
                "--build-arg=JAVA_IMAGE=" + BASE,
                "--file=" + ROOT.resolve("server-config/docker/Dockerfile." + name),
                "--tag=" + image));
    line.addAll(List.of(options));
    line.add(ROOT.toString());
    run(line.toArray(String[]::new));
  }

  private static String podman(String... arguments) {
    return run(
        Stream.concat(Stream.of("podman", "--runtime=runc"), Stream.of(arguments))
            .toArray(String[]::new));
  }

  /** As the document has it. */
  private static void fetch(String artifact) {
    run(
        "mvn",
        "--batch-mode",
        "--no-transfer-progress",
        "--file=" + ROOT.resolve("pom.xml"),
        "dependency:copy",
        "-Dartifact=" + artifact,
        "-DoutputDirectory=" + ROOT.resolve("target/server"));
  }

  /** Fetches the version that the pom names, and returns the build arguments that select it. */
  private static String[] fetchServer(String server, String distribution) throws IOException {
    String name = server.replace("-server", "");
    String pom = Files.readString(ROOT.resolve("pom.xml"));
    String version = pom.split("</?" + name + "\\.version>")[1];
    fetch(distribution.formatted(version));
    Path archive =
        ROOT.resolve("target/server/%s-%s.zip".formatted(distribution.split(":")[1], version));
    String argument = "--build-arg=" + name.toUpperCase(Locale.ROOT);
    return new String[] {
      argument + "_VERSION=" + version,
      argument + "_SHA256=" + Sha256.hexOf(Files.readAllBytes(archive))
    };
  }

  private static String run(String... line) {
    return new Command(List.of(line), DIRECTORY, Map.of()).run(BUILD);
  }
}
