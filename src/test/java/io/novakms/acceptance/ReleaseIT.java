package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.devnet.Directories;
import io.novakms.testing.TestApp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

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
      List.of(
          "CHANGELOG.md",
          "CONTRIBUTING.md",
          "LICENSE",
          "README.md",
          "SECURITY.md",
          "docs",
          "pom.xml",
          "server-config",
          "src");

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
    copyClients(copy);
    new Command(
            List.of("mvn", "--batch-mode", "--no-transfer-progress", "-Prelease", "package"),
            copy,
            Map.of("JAVA_HOME", Jdks.ofThisTest().toString()))
        .run(BUILD);
    return copy.resolve("target");
  }

  /** Copies the clients without what their own builds have left. */
  private static void copyClients(Path copy) {
    String script = "git ls-files -z clients | xargs -0 cp --parents --target-directory \"$1\"";
    run(ROOT, "sh", "-c", script, "sh", copy.toString());
  }

  @Test
  void sameSourcesMakeTheSameBytesInAnotherDirectory() throws IOException {
    Path again = build("another/place");

    for (String file : List.of("nova-kms.war", name + ".zip", name + ".jar")) {
      assertThat(Files.mismatch(made.resolve(file), again.resolve(file))).as(file).isEqualTo(-1);
    }
  }

  @Test
  void billOfMaterialsNamesExactlyTheLibrariesOfTheWarAndTheCommand() throws IOException {
    try (ZipFile war = new ZipFile(made.resolve("nova-kms.war").toFile());
        ZipFile archive = new ZipFile(made.resolve(name + ".zip").toFile())) {
      assertThat(listed("war")).isNotEmpty().hasSameElementsAs(jars(war, "WEB-INF/lib/"));
      assertThat(jars(archive, name + "/lib/"))
          .filteredOn(jar -> !jar.equals("nova-kms-command"))
          .hasSameElementsAs(listed("command"));
    }
  }

  @Test
  void billOfMaterialsNamesTheServerAndItsLibraries() throws IOException {
    assertThat(listed("server")).singleElement().asString().startsWith("payara-micro-");
    assertThat(bill().findValuesAsString("purl"))
        .anyMatch(purl -> purl.startsWith("pkg:maven/org.glassfish.grizzly/"));
  }

  private static JsonNode bill() throws IOException {
    return new ObjectMapper().readTree(made.resolve("nova-kms.cdx.json").toFile());
  }

  private static List<String> listed(String part) throws IOException {
    return bill()
        .path("components")
        .valueStream()
        .filter(one -> one.path("properties").findValuesAsString("value").contains(part))
        .map(one -> one.path("name").asString() + "-" + one.path("version").asString())
        .toList();
  }

  private static List<String> jars(ZipFile zip, String directory) {
    return zip.stream()
        .map(ZipEntry::getName)
        .filter(entry -> entry.startsWith(directory) && entry.endsWith(".jar"))
        .map(
            entry ->
                entry.substring(directory.length()).replaceFirst("(-linux-x86_64)?\\.jar$", ""))
        .toList();
  }

  @Test
  void readmeExampleRunsFromTheArchiveAloneInTwoCommands(@TempDir Path elsewhere)
      throws IOException {
    Path files = unpack(elsewhere);
    Matcher block =
        Pattern.compile("```sh\n([^`]*\\.whl[^`]*)```")
            .matcher(Files.readString(files.resolve("README.md")));
    assertThat(block.find()).isTrue();

    String printed =
        new Command(
                List.of("sh", "-ec", block.group(1)),
                files,
                Map.of("JAVA_HOME", Jdks.ofThisTest().toString()))
            .run(BUILD);

    assertThat(block.group(1).lines()).hasSize(2);
    assertThat(printed).contains("32 hello");
  }

  @Test
  void packagesForTypeScriptAndJavaCanBeInstalled(@TempDir Path elsewhere) throws IOException {
    Path clients = unpack(elsewhere).resolve("clients");
    Files.writeString(elsewhere.resolve("package.json"), "{}");
    String client = name.replace("nova-kms", "nova-kms-client");

    run(
        elsewhere,
        "npm",
        "install",
        "--no-audit",
        clients.resolve("typescript/" + name + ".tgz").toString());
    run(elsewhere, "node", "-e", "new (require('nova-kms/testing').FakeKms)().derive('p')");

    try (ZipFile jar = new ZipFile(clients.resolve("java/" + client + ".jar").toFile())) {
      assertThat(jar.getEntry("io/novakms/client/NovaKms.class")).isNotNull();
    }
    assertThat(clients.resolve("java/" + client + ".pom"))
        .hasSameTextualContentAs(ROOT.resolve("clients/java/pom.xml"));
  }

  @Test
  void clientsHaveTheLicenceAndJavaAlsoItsSourcesAndJavadoc(@TempDir Path elsewhere) {
    Path clients = unpack(elsewhere).resolve("clients");
    String script =
        """
        unzip -p python/*.whl '*/LICENSE' | cmp - ../LICENSE
        tar -xzOf typescript/*.tgz package/LICENSE | cmp - ../LICENSE
        jar=$(ls java/*.pom | sed 's/.pom$//')
        unzip -p "$jar.jar" META-INF/LICENSE | cmp - ../LICENSE
        unzip -l "$jar-sources.jar" io/novakms/client/NovaKms.java
        unzip -l "$jar-javadoc.jar" io/novakms/client/NovaKms.html
        """;

    assertThat(new Command(List.of("sh", "-ec", script), clients, Map.of()).run(BUILD))
        .contains("NovaKms.java", "NovaKms.html");
  }

  @Test
  void noDocumentOfTheArchiveLinksToAMissingFile(@TempDir Path elsewhere) throws IOException {
    Pattern link = Pattern.compile("]\\(([^)#:\\s]+)[#)]");
    try (Stream<Path> files = Files.walk(unpack(elsewhere))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        String prose = Files.readString(page).replaceAll("(?s)```.*?```", "");
        assertThat(link.matcher(prose).results().map(found -> page.resolveSibling(found.group(1))))
            .as(page.toString())
            .allMatch(Files::exists);
      }
    }
  }

  private static Path unpack(Path directory) {
    run(directory, "unzip", "-q", made.resolve(name + ".zip").toString());
    return directory.resolve(name);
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

    assertThat(elsewhere.resolve(name + "/bin/age-plugin-nova-kms")).isExecutable();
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
  void oneFileContainsTheExtensionForPayara() throws IOException {
    try (ZipFile jar = new ZipFile(made.resolve(name + ".jar").toFile())) {
      assertThat(jar.getInputStream(jar.getEntry("MICRO-INF/lib/nova-kms-payara.jar")))
          .hasBinaryContent(
              Files.readAllBytes(made.resolveSibling("server-config/payara/nova-kms-payara.jar")));
    }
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
