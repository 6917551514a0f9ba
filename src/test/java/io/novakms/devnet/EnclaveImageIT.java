package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.testing.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The image of {@code server-config/enclave}, built as a whole on a base of Debian's packages: who
 * builds it again gets the same bytes, and a node of it serves an app in a world like an enclave's.
 */
@Tag("long")
class EnclaveImageIT {
  private static final Path DIRECTORY =
      Path.of("target", "clusters", "EnclaveImageIT").toAbsolutePath();
  private static final Duration BUILD = Duration.ofMinutes(20);
  private static final Duration DEADLINE = Duration.ofMinutes(5);
  private static final List<String> TOOLS =
      List.of("podman", "buildah", "runc", "debootstrap", "nsenter");

  private static final String BASE = "localhost/nova-kms-base-trixie";
  private static final String BUILDER = "localhost/nova-kms-builder";
  private static final String IMAGE = "localhost/nova-kms-enclave";

  private static boolean isBaseOurs;
  private static CertificateAuthority authority;
  private static LocalChain chain;

  @BeforeAll
  static void buildImage() throws Exception {
    assumeTrue(
        System.getProperty("user.name").equals("root")
            && TOOLS.stream().allMatch(EnclaveImageIT::isThere),
        "images are built by root, with " + TOOLS);
    Directories.delete(DIRECTORY);
    Directories.make(DIRECTORY);
    authority = CertificateAuthority.create(DIRECTORY.resolve("ca.pem"));
    chain = LocalChain.start(DIRECTORY.resolve("anvil.log"));
    chain.mineEachSecond();
    if (run("podman", "images", "--quiet", BASE).isEmpty()) {
      isBaseOurs = true;
      String system = DIRECTORY.resolve("system").toString();
      run("debootstrap", "--variant=minbase", "--include=ca-certificates", "trixie", system);
      run("sh", "-c", "tar -C '" + system + "' -c . | podman import - " + BASE);
      Directories.delete(Path.of(system));
    }
    buildBuilder();
    build("first", clone("first"));
  }

  @AfterAll
  static void removeImages() throws Exception {
    if (chain != null) {
      chain.close();
      run("podman", "rmi", "--force", IMAGE + ":first", IMAGE + ":second", BUILDER);
      if (isBaseOurs) {
        run("podman", "rmi", "--force", BASE);
      }
    }
  }

  /** Some who build images have all files say that they are of 1970. */
  @Test
  void whoeverBuildsItAgainGetsTheSameBytes() throws Exception {
    Path clone = clone("second");
    run("find", clone.toString(), "-exec", "touch", "-d", "@0", "{}", "+");
    // As in a checkout with the umask 077.
    run("chmod", "-R", "go=", clone.toString());
    build("second", clone);

    assertThat(inputs("second"))
        .contains("/opt/java/release", "/opt/nova-kms/nova-kms.war", "e KMS_APP_ID=")
        .isEqualTo(inputs("first"));
  }

  @Test
  void buildRefusesAPluginWithAnotherChecksumOrWithNone() throws Exception {
    String pin = "(?m)^\\w+(  \\S+/maven-enforcer-plugin-\\S+\\.jar\n)";

    assertThatThrownBy(() -> buildWithChecksums(pin, "0".repeat(64) + "$1"))
        .hasMessageContainingAll("maven-enforcer-plugin", "checksum mismatch");
    assertThatThrownBy(() -> buildWithChecksums(pin, ""))
        .hasMessageContainingAll("maven-enforcer-plugin", "Missing from summaryFile");
  }

  @Test
  void nodeServesAnAppWhereOnlyLoopbackIs() throws Exception {
    try (EnclaveContainer node =
        new EnclaveContainer(IMAGE + ":first", DIRECTORY, chain.contracts(), authority)) {
      NodeContact contact = node.contact();
      NodeProbe probe = new NodeProbe(authority);
      await()
          .atMost(DEADLINE)
          .untilAsserted(() -> assertThat(probe.code(contact.url(), "/health")).contains(200));
      AppKeys keys = AppKeys.random();
      DevChain contracts = chain.contracts();
      contracts.registerInstance(
          contracts.registerApp("app", Optional.empty(), Optional.empty()),
          DevChain.FIRST_VERSION,
          DevChain.NewInstance.verified(
              keys.wallet(), "https://app.test", keys.publicKey().spki()));
      AppClient app = new AppClient(keys, contact, AppHttp.trusting(authority, DEADLINE));

      app.put("key", new byte[] {1}, 0);

      assertThat(app.get("key").orElseThrow().bytes()).containsExactly(1);
      assertThat(app.derive("path", "", 32)).hasSize(32);
      assertThat(node.userId()).isEqualTo(10_001);
    }
  }

  @Test
  void imageHasNoJmxAgentAndNoFlightRecorder() throws IOException {
    assertThat(
            EnclaveContainer.run(
                DIRECTORY,
                "--rm",
                "--entrypoint=/opt/java/bin/java",
                IMAGE + ":first",
                "--list-modules"))
        .contains("java.base")
        .doesNotContain("jdk.jfr", "jdk.management.agent");
  }

  @Test
  void journalOfAnEarlierImagePassesToTheUnprivilegedUser() throws IOException {
    Path journal = Directories.make(DIRECTORY.resolve("journal"));
    Files.writeString(journal.resolve("segment"), "of root");

    String printed =
        EnclaveContainer.run(
            DIRECTORY,
            "--rm",
            "--volume=" + journal + ":/mnt/journal",
            "--env=KMS_DATA_DIR=/mnt/journal",
            "--entrypoint=/opt/nova-kms/server-config/enclave/as-user.sh",
            IMAGE + ":first",
            "sh",
            "-ec",
            "echo more >> /mnt/journal/segment; id -u");

    assertThat(printed.strip()).isEqualTo("10001");
  }

  /** Makes an image with Maven and a JDK 25, as {@code BUILD_IMAGE} must have them. */
  private static void buildBuilder() throws IOException, InterruptedException {
    Path context = Directories.make(DIRECTORY.resolve("builder"));
    Files.writeString(
        context.resolve("Dockerfile"),
        """
        FROM %s
        RUN apt-get update && apt-get install -y --no-install-recommends maven openjdk-25-jdk-headless
        ENV JAVA_HOME=/usr/lib/jvm/java-25-openjdk-amd64
        """
            .formatted(BASE));
    run(
        "buildah",
        "bud",
        "--isolation=chroot",
        "--pull=never",
        "--tag=" + BUILDER,
        context.toString());
  }

  private static String withDigest(String image) throws IOException, InterruptedException {
    return image + "@" + run("podman", "image", "inspect", "--format={{.Digest}}", image).strip();
  }

  /** A copy of what a clone has that images are built from, in a directory of its own. */
  private static Path clone(String name) throws IOException {
    Path clone = Directories.make(DIRECTORY.resolve(name));
    for (String part : List.of(".mvn", "src", "server-config")) {
      Directories.copy(Path.of(part), clone.resolve(part));
    }
    Files.copy(Path.of("pom.xml"), clone.resolve("pom.xml"));
    return clone;
  }

  private static void buildWithChecksums(String pattern, String replacement) throws Exception {
    Directories.delete(DIRECTORY.resolve("changed"));
    Path clone = clone("changed");
    Path pins = clone.resolve("server-config/enclave/checksums.sha256");
    Files.writeString(pins, Files.readString(pins).replaceAll(pattern, replacement));
    build("changed", clone);
  }

  private static void build(String name, Path clone) throws IOException, InterruptedException {
    List<String> line =
        new ArrayList<>(
            List.of(
                "buildah",
                "bud",
                "--isolation=chroot",
                "--pull=never",
                "--format=oci",
                "--timestamp=0"));
    // What Maven has fetched already.
    line.add("--volume=" + Path.of(System.getProperty("user.home"), ".m2") + ":/root/.m2");
    // Debian's Maven may need other plugins, from a mirror that only this machine's Java trusts.
    Path trusted = Path.of(System.getProperty("java.home"), "lib", "security", "cacerts");
    Path options =
        Files.writeString(
            DIRECTORY.resolve("mavenrc"), "MAVEN_OPTS=-Djavax.net.ssl.trustStore=/root/cacerts\n");
    line.add("--volume=" + trusted.toRealPath() + ":/root/cacerts:ro");
    line.add("--volume=" + options + ":/root/.mavenrc:ro");
    Map.of(
            "BASE_IMAGE", withDigest(BASE),
            "BUILD_IMAGE", withDigest(BUILDER),
            "NOVA_APP_REGISTRY_ADDRESS", chain.contracts().appRegistry().address().address(),
            "KMS_REGISTRY_ADDRESS", chain.contracts().kmsRegistry().address().address(),
            "KMS_APP_ID", chain.contracts().kmsAppId().toString())
        .forEach((argument, value) -> line.add("--build-arg=" + argument + "=" + value));
    line.addAll(
        List.of("--file=server-config/enclave/Dockerfile", "--tag=" + IMAGE + ":" + name, "."));
    new Program(line, clone, Map.of()).run(BUILD);
    Directories.delete(clone);
  }

  /** By the command of the manual. */
  private static String inputs(String name) throws IOException {
    return EnclaveContainer.run(
        DIRECTORY,
        "--rm",
        "--entrypoint=/opt/nova-kms/server-config/enclave/inputs.sh",
        IMAGE + ":" + name,
        "/");
  }

  private static String run(String... line) throws IOException, InterruptedException {
    return new Program(List.of(line), DIRECTORY, Map.of()).run(BUILD);
  }

  private static boolean isThere(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }
}
