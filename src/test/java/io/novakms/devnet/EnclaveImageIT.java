package io.novakms.devnet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.testing.ImageSettings;
import io.novakms.testing.Program;
import io.novakms.testing.TestCustodians;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The image of {@code server-config/enclave}, built on a base with only the packages of Debian's
 * official image. It is reproducible, and its nodes serve under the imitated runtime.
 */
@Tag("long")
class EnclaveImageIT {
  private static final Path DIRECTORY =
      Path.of("target", "clusters", "EnclaveImageIT").toAbsolutePath();
  private static final Duration BUILD = Duration.ofMinutes(20);
  private static final List<String> TOOLS = List.of("podman", "buildah", "runc", "debootstrap");

  private static final String BASE = "localhost/nova-kms-base-slim";
  private static final String JDK = "localhost/nova-kms-jdk";
  private static final String BUILDER = "localhost/nova-kms-builder-with-authority";
  private static final String IMAGE = "localhost/nova-kms-enclave";

  /** A product of the build, which a fresh clone lacks. */
  private static final String EXTENSION = "server-config/payara/nova-kms-payara.jar";

  /** The images to remove in the end. A base that was there already stays. */
  private static final List<String> MADE = new ArrayList<>();

  private static final String CUSTODIANS = TestCustodians.fiveHybridKeys();

  private static CertificateAuthority authority;
  private static LocalChain chain;

  @BeforeAll
  static void buildImage() throws Exception {
    assumeTrue(
        System.getProperty("user.name").equals("root")
            && TOOLS.stream().allMatch(Program::isInstalled),
        "images are built by root, with " + TOOLS);
    Directories.delete(DIRECTORY);
    Directories.make(DIRECTORY);
    authority = CertificateAuthority.create(DIRECTORY.resolve("ca.pem"));
    chain = LocalChain.start(DIRECTORY.resolve("anvil.log"));
    chain.mineEachSecond();
    if (run("podman", "images", "--quiet", BASE).isEmpty()) {
      MADE.add(0, BASE);
      String system = DIRECTORY.resolve("system").toString();
      run("debootstrap", "--variant=minbase", "trixie", system);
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
      for (String image : MADE) {
        run("podman", "rmi", "--force", image);
      }
    }
  }

  /** Some who build images have all files say that they are of 1970. */
  @Test
  void whoeverBuildsItAgainGetsTheSameBytes() throws Exception {
    Path clone = clone("second");
    Files.writeString(clone.resolve(EXTENSION), "from a build of another commit");
    run("find", clone.toString(), "-exec", "touch", "-d", "@0", "{}", "+");
    // As in a checkout with the umask 077.
    run("chmod", "-R", "go=", clone.toString());
    build("second", clone);

    assertThat(inputs("second"))
        .contains("/opt/java/release", "/opt/nova-kms/nova-kms.war", "e KMS_APP_ID=", EXTENSION)
        .isEqualTo(inputs("first"));
  }

  @Test
  void buildRefusesAPluginWithAnotherChecksumOrWithNone() throws Exception {
    String pin = "(?m)^\\w+(  \\S+/maven-enforcer-plugin-\\S+\\.jar\n)";

    assertThatThrownBy(() -> buildWithChecksums(pin, "0".repeat(64) + "$1"))
        .hasMessageContainingAll("maven-enforcer-plugin", "Checksum validation failed");
    assertThatThrownBy(() -> buildWithChecksums(pin, ""))
        .hasMessageContainingAll("maven-enforcer-plugin", "Missing from summaryFile");
  }

  @Nested
  class ThreeNodes extends EnclaveClusterContract {
    ThreeNodes() {
      super(IMAGE + ":first", DIRECTORY, chain.contracts(), authority);
    }

    @Test
    void custodyFileHasTheImagesFiveHybridKeys() {
      assertThat(TestCustodians.keysIn(custodyFile())).isEqualTo(CUSTODIANS);
    }
  }

  @Test
  void imageHasThePublicAuthoritiesThatItsBaseLacks() throws IOException {
    String file = EnclaveContainer.AUTHORITIES.toString();

    assertThatThrownBy(() -> EnclaveContainer.run(DIRECTORY, "--rm", BASE, "cat", file))
        .hasMessageContaining("No such file");
    assertThat(
            EnclaveContainer.run(
                DIRECTORY,
                "--rm",
                "--entrypoint=/opt/java/bin/keytool",
                IMAGE + ":first",
                "-printcert",
                "-file",
                file))
        .contains("ISRG Root X1");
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

  /**
   * Makes an image with Maven and a JDK 25, as {@code BUILD_IMAGE} must have them. The test's
   * authority joins the public ones of that JDK, so it reaches a node only in the way that they do.
   */
  private static void buildBuilder() throws IOException, InterruptedException {
    if (run("podman", "images", "--quiet", JDK + ":latest").isEmpty()) {
      extend(
          BASE,
          JDK,
          """
          RUN apt-get update && apt-get install -y --no-install-recommends openjdk-25-jdk-headless
          ENV JAVA_HOME=/usr/lib/jvm/java-25-openjdk-amd64
          """);
    }
    // Debian's Maven is too old, so the image gets the one that runs this build.
    run("sh", "-c", "cp -RL \"$(dirname \"$(realpath \"$(command -v mvn)\")\")/..\" maven");
    extend(
        JDK,
        BUILDER,
        """
        COPY maven /opt/maven
        ENV PATH=/opt/maven/bin:/usr/sbin:/usr/bin
        COPY ca.pem /
        RUN keytool -importcert -cacerts -storepass changeit -noprompt -alias test -file /ca.pem
        """);
  }

  private static void extend(String base, String image, String steps)
      throws IOException, InterruptedException {
    Files.writeString(DIRECTORY.resolve("Dockerfile"), "FROM " + base + "\n" + steps);
    run("buildah", "bud", "--isolation=chroot", "--pull=never", "--tag=" + image, ".");
    MADE.add(0, image);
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
    Files.deleteIfExists(clone.resolve(EXTENSION));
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
    // Maven may need other plugins, from a mirror that only this machine's Java trusts.
    Path trusted = Path.of(System.getProperty("java.home"), "lib", "security", "cacerts");
    Path options =
        Files.writeString(
            DIRECTORY.resolve("mavenrc"), "MAVEN_OPTS=-Djavax.net.ssl.trustStore=/root/cacerts\n");
    line.add("--volume=" + trusted.toRealPath() + ":/root/cacerts:ro");
    line.add("--volume=" + options + ":/root/.mavenrc:ro");
    Map<String, String> arguments = ImageSettings.requiredArguments(new TestCustodians(3));
    arguments.put("BASE_IMAGE", withDigest(BASE));
    arguments.put("BUILD_IMAGE", withDigest(BUILDER));
    arguments.put("NOVA_APP_REGISTRY_ADDRESS", chain.contracts().appRegistry().address().address());
    arguments.put("KMS_REGISTRY_ADDRESS", chain.contracts().kmsRegistry().address().address());
    arguments.put("KMS_APP_ID", chain.contracts().kmsAppId().toString());
    // The last one is down, so Java and the light client each need the image's authorities.
    arguments.put(
        "NODE_URL", LightClient.URL + ",https://" + LightClient.PROVIDER + ",https://gone.test");
    arguments.put("KMS_OPERATORS", DevChain.OWNER.address());
    arguments.put("KMS_CUSTODIANS", CUSTODIANS);
    arguments.put("KMS_CUSTODY_THRESHOLD", "3");
    arguments.forEach((argument, value) -> line.add("--build-arg=" + argument + "=" + value));
    line.addAll(
        List.of("--file=server-config/enclave/Dockerfile", "--tag=" + IMAGE + ":" + name, "."));
    new Program(line, clone, Map.of()).run(BUILD);
    MADE.add(0, IMAGE + ":" + name);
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
}
