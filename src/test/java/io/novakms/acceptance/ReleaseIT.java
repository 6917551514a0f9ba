package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.novakms.devnet.Directories;
import io.novakms.testing.TestApp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code mvn -Prelease package} makes of this checkout. */
@Tag("long")
class ReleaseIT {
  private static final Path ROOT = Path.of("").toAbsolutePath();
  private static final Path DIRECTORY = Path.of("target", "acceptance", "release").toAbsolutePath();
  private static final Duration BUILD = Duration.ofMinutes(20);

  /** As long as any server may take to start. */
  private static final Duration START = Duration.ofMinutes(10);

  /** What the build reads; the rest is not the release's. */
  private static final List<String> SOURCES =
      List.of("LICENSE", "README.md", "SECURITY.md", "docs", "pom.xml", "server-config", "src");

  private static String name;
  private static Path made;

  @BeforeAll
  static void build() {
    Directories.delete(DIRECTORY);
    made = build("one");
    try (Stream<Path> files = Files.list(made)) {
      name =
          files
              .map(file -> file.getFileName().toString())
              .filter(file -> file.endsWith(".zip"))
              .map(file -> file.replace(".zip", ""))
              .findFirst()
              .orElseThrow();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private static Path build(String where) {
    Path copy = Directories.make(DIRECTORY.resolve(where));
    for (String source : SOURCES) {
      Directories.copy(ROOT.resolve(source), copy.resolve(source));
    }
    new Command(
            List.of("mvn", "--batch-mode", "--no-transfer-progress", "-Prelease", "package"),
            copy,
            Map.of("JAVA_HOME", Jdks.ofThisTest().toString()))
        .run(BUILD);
    return copy.resolve("target");
  }

  @Test
  void sameSourcesMakeTheSameBytesInAnotherDirectory() throws IOException {
    Path again = build("another/place");

    for (String file : List.of("nova-kms.war", name + ".zip", name + ".jar")) {
      assertThat(Files.mismatch(made.resolve(file), again.resolve(file))).as(file).isEqualTo(-1);
    }
  }

  @Test
  void billOfMaterialsNamesEveryLibraryOfTheWar() throws IOException {
    List<String> components =
        new ObjectMapper()
            .readTree(made.resolve("nova-kms.cdx.json").toFile())
            .path("components")
            .valueStream()
            .map(one -> one.path("name").asText() + "-" + one.path("version").asText())
            .toList();

    try (ZipFile war = new ZipFile(made.resolve("nova-kms.war").toFile())) {
      assertThat(war.stream().map(entry -> entry.getName()))
          .filteredOn(entry -> entry.matches("WEB-INF/lib/.+\\.jar"))
          .isNotEmpty()
          .allMatch(library -> components.stream().anyMatch(library::contains));
    }
  }

  @Test
  void unpackedElsewhereTheArchiveBringsUpANode() {
    Path elsewhere = Directories.make(DIRECTORY.resolve("unpacked"));
    run(elsewhere, "unzip", "-q", made.resolve(name + ".zip").toString());
    Path files = elsewhere.resolve(name);
    run(files, "sha256sum", "--check", "--strict", "--quiet", "SHA256SUMS");
    Path payara = files.resolve("server-config").resolve("payara");

    assertServes(
        "released-archive",
        List.of(
            payara.resolve("start-micro.sh").toString(),
            "-Xmx512m",
            "-jar",
            Path.of(System.getProperty("payara.micro.jar")).toAbsolutePath().toString(),
            "--prebootcommandfile",
            payara.resolve("micro-preboot.asadmin").toString(),
            "--postbootcommandfile",
            payara.resolve("micro-postboot.asadmin").toString(),
            "--logproperties",
            payara.resolve("micro-logging.properties").toString(),
            "--nohazelcast",
            "--disablephonehome",
            "--sslcert",
            "nova-kms",
            "--contextroot",
            "/",
            "--deploy",
            files.resolve("nova-kms.war").toString()));
  }

  @Test
  void pythonStoresAndSignsWithOnlyJavaAndTheArchive(@TempDir Path elsewhere) throws IOException {
    run(elsewhere, "unzip", "-q", made.resolve(name + ".zip").toString());

    DevExamples.assertPytestPasses(elsewhere.resolve(name + "/bin/nova-kms").toString(), elsewhere);
  }

  @Test
  void runnableJarIsAlsoTheCommand(@TempDir Path elsewhere) throws IOException {
    DevExamples.assertPytestPasses(java() + " -jar " + made.resolve(name + ".jar"), elsewhere);
  }

  @Test
  void oneFileIsANode() {
    assertServes(
        "released-file",
        List.of(java(), "-Xmx512m", "-jar", made.resolve(name + ".jar").toString()));
  }

  @Test
  void withoutSettingsThatFileSaysWhatItNeeds() throws IOException {
    assumeIsolation();
    Path empty = Directories.make(DIRECTORY.resolve("empty"));
    Path log = DIRECTORY.resolve("empty.log");
    Process process =
        new Command(
                List.of("unshare", "--net", java(), "-jar", made.resolve(name + ".jar").toString()),
                empty,
                Map.of())
            .start(log);
    try {
      await()
          .atMost(START)
          .untilAsserted(
              () ->
                  assertThat(Files.readString(log, StandardCharsets.ISO_8859_1))
                      .contains("NOVA_APP_REGISTRY_ADDRESS is not set; allowed: an address")
                      .contains("KMS_REGISTRY_ADDRESS is not set", "KMS_APP_ID is not set"));
    } finally {
      process.destroyForcibly().onExit().join();
    }
  }

  private static void assertServes(String name, List<String> line) {
    assumeIsolation();
    try (SingleNode node =
        SingleNode.prepare(name, Jdks.ofThisTest(), plan -> new ReleasedNode(plan, line))) {
      node.server().start();
      node.register();
      node.awaitServing();
      TestApp app = node.newApp("release");
      assertThat(app.send("PUT", TestApp.DATA, TestApp.value("key", "kept")).answer().status())
          .isEqualTo(200);
      node.server().stop();
    }
  }

  private static void assumeIsolation() {
    assumeTrue(
        System.getProperty("user.name").equals("root"), "a network of its own is made by root");
  }

  private static String java() {
    return Jdks.ofThisTest().resolve("bin").resolve("java").toString();
  }

  private static void run(Path directory, String... line) {
    new Command(List.of(line), directory, Map.of()).run(BUILD);
  }
}
