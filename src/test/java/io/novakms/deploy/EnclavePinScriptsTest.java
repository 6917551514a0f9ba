package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.Sha256;
import io.novakms.deploy.Tool.Outcome;
import io.novakms.testing.ImageSettings;
import io.novakms.testing.TestCustodians;
import io.novakms.tool.Measurements;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts that write and use the enclave's pins, with stand-ins for the programs they run. */
class EnclavePinScriptsTest {
  private static final String FIRST = "sha256:" + "ab".repeat(32);
  private static final String LATER = "sha256:" + "cd".repeat(32);

  /**
   * The file "published" has the digest of every image in the registry, and "tags" has the local
   * tags. "settings" has the environment of the node's image. An image's id is its digest, or else
   * its name. Like buildx, it prints a table unless it is asked for JSON.
   */
  private static final String DOCKER =
      """
      for last; do :; done
      case "$*" in
        *'{{json .Manifest.Digest}}'*) echo "\\"$(cat published)\\"" ;;
        buildx*) echo 'Name: debian' ;;
        tag*) echo "$3 ${2#*@}" >> tags ;;
        *.Config.Env*) cat settings ;;
        'image inspect'*) echo "${last#*@}" ;;
      esac
      """;

  /**
   * Follows resolve_sources in capsule-cli/src/build.rs of nova-enclave-capsule 1.8.1, which
   * prefers a local image, and the output of its build command.
   */
  private static final String CAPSULE_CLI =
      """
      [ "$1" != --version ] || exec echo 'capsule-cli 1.8.1 (git unknown)'
      image() {
        name=registry.test:5000/capsule/$2:latest
        id=$({ cat published; sed -n "s|^$name ||p" tags; } | tail -n 1)
        if grep -q "^  $2:" "$manifest"; then id=sha256:of-the-manifest; fi
        printf '    "%s": {\\n      "ID": "%s",\\n      "Name": "%s"\\n    }' "$1" "$id" "$name"
      }
      manifest=$3
      cat <<END
      {
        "Sources": {
          "App": {
            "ID": "$(sed -n 's/^  app: \\([^ ]*\\).*/\\1/p' "$manifest")"
          },
      $(image CapsuleRuntime capsule-runtime),
      $(image NitroCLI nitro-cli),
      $(image CapsuleShell capsule-shell)
        },
        "Measurements": {
          "PCR0": "$(printf %096d 1)",
          "PCR1": "$(printf %096d 2)",
          "PCR2": "$(printf %096d 3)"
        }
      }
      END
      """;

  private final Map<String, String> arguments =
      ImageSettings.requiredArguments(new TestCustodians(3));
  @TempDir private Path clone;
  private Path enclave;

  @BeforeEach
  void copyTheScripts() throws IOException {
    enclave = Files.createDirectories(clone.resolve("server-config/enclave"));
    for (String file :
        List.of(
            "pin.sh",
            "build.sh",
            "check-settings.sh",
            "package.sh",
            "Dockerfile",
            "capsule.yaml")) {
      Files.writeString(enclave.resolve(file), ServerConfig.read("enclave/" + file));
    }
    String pins = ServerConfig.read("enclave/capsule.env");
    Files.writeString(enclave.resolve("capsule.env"), pins.replaceAll("=.*", "="));
    Tool.install(clone.resolve("bin/docker"), DOCKER);
    Tool.install(clone.resolve("bin/capsule-cli"), CAPSULE_CLI);
    Files.createFile(clone.resolve("tags"));
    publish(FIRST);
    set("KMS_DATA_DIR", "/mnt/journal");
  }

  @Test
  void pinsTheDigestsOfAllFourImagesAndTheChecksumOfCapsuleCli() throws Exception {
    succeed("pin.sh", "images", "capsule");

    assertThat(Files.readAllLines(enclave.resolve("Dockerfile")))
        .filteredOn(line -> line.matches("ARG \\w+_IMAGE=\\S+@" + FIRST))
        .hasSize(2);
    assertThat(Files.readAllLines(enclave.resolve("capsule.env")))
        .contains(
            "CAPSULE_CLI_VERSION=1.8.1",
            "CAPSULE_CLI_SHA256="
                + Sha256.hexOf(Files.readAllBytes(clone.resolve("bin/capsule-cli"))),
            "CAPSULE_RUNTIME_IMAGE=registry.test:5000/capsule/capsule-runtime:latest@" + FIRST,
            "NITRO_CLI_IMAGE=registry.test:5000/capsule/nitro-cli:latest@" + FIRST);
  }

  @ParameterizedTest
  @ValueSource(strings = {"images", "capsule"})
  void changesNoPinIfDockerGivesNoDigest(String part) throws Exception {
    String pins = Files.readString(enclave.resolve("capsule.env"));
    publish("Name: debian");

    assertFails(run("pin.sh", part), "no digest");
    assertThat(enclave.resolve("Dockerfile")).hasContent(ServerConfig.read("enclave/Dockerfile"));
    assertThat(enclave.resolve("capsule.env")).hasContent(pins);
  }

  @Test
  void buildUsesThePinnedImagesAfterLaterOnesWerePublished() throws Exception {
    succeed("pin.sh", "capsule");
    publish(LATER);

    String output = succeed("build.sh");

    assertThat(output)
        .containsSubsequence("CapsuleRuntime", FIRST, "NitroCLI", FIRST, "CapsuleShell", LATER);
    assertThat(Measurements.image(output).pcr2().hex()).endsWith("03");
  }

  @Test
  void buildRepeatsTheNotesThatDockerHides() throws Exception {
    succeed("pin.sh", "capsule");

    assertThat(succeed("build.sh")).contains("KMS_PEER_PREDECESSORS", "the custodians' shares");
  }

  @Test
  void buildRefusesAnImageWithOneSourceOfTheChain() throws Exception {
    succeed("pin.sh", "capsule");
    set("NODE_URL", "https://a.example/*");

    assertFails(run("build.sh"), "three or more independent providers");
    assertThat(clone.resolve("tags")).isEmptyFile();
  }

  @Test
  void buildRefusesTheLightClientUntilTheManifestEnablesIt() throws Exception {
    succeed("pin.sh", "capsule");
    set("NODE_URL", "http://127.0.0.1:18545, https://a.example, https://b.example");
    assertFails(run("build.sh"), "helios_rpc in capsule.yaml is not enabled");

    replaceIn("capsule.yaml", "enabled: false", "enabled: true");
    succeed("build.sh");
  }

  @Test
  void buildRefusesAJournalThatWouldBeInMemory() throws Exception {
    succeed("pin.sh", "capsule");
    set("KMS_DATA_DIR", "/mnt/journal/kms");
    succeed("build.sh");

    replaceIn("capsule.yaml", "mount_path: /mnt/journal", "mount_path: /mnt/journal2");
    assertFails(run("build.sh"), "mounts nothing at /mnt/journal,");

    set("KMS_DATA_DIR", "none");
    succeed("build.sh");
  }

  @Test
  void buildTakesThePinsOfAReleaseThatWereSavedOnWindows() throws Exception {
    succeed("pin.sh", "capsule");
    String pins = Files.readString(enclave.resolve("capsule.env")).replace(FIRST, LATER);
    Files.writeString(clone.resolve("release pins.env"), pins.replace("\n", "\r\n"));

    assertThat(succeed("build.sh", "release pins.env"))
        .containsSubsequence("CapsuleRuntime", LATER, "NitroCLI", LATER);
  }

  @Test
  void buildRefusesMissingPinsAndImagesWithoutADigest() throws Exception {
    assertFails(run("build.sh"), "pin.sh capsule");
    assertFails(run("build.sh", "none.env"), "none.env does not exist");

    succeed("pin.sh", "capsule");
    replaceIn("capsule.env", "nitro-cli:latest@" + FIRST, "nitro-cli:latest");
    assertFails(run("build.sh"), "no valid NITRO_CLI_IMAGE");
    assertThat(clone.resolve("tags")).isEmptyFile();
  }

  @Test
  void buildRefusesAnotherCapsuleCli() throws Exception {
    succeed("pin.sh", "capsule");
    Tool.install(clone.resolve("bin/capsule-cli"), CAPSULE_CLI + "# another build\n");

    assertFails(run("build.sh"), "install version 1.8.1");
    assertThat(clone.resolve("tags")).isEmptyFile();
  }

  @Test
  void buildPrintsNoMeasurementIfTheManifestNamesAnotherRuntimeOrApp() throws Exception {
    succeed("pin.sh", "capsule");

    replaceIn("capsule.yaml", "sources:\n", "sources:\n  capsule-runtime: other\n");
    assertFails(run("build.sh"), "did not use the expected image as CapsuleRuntime");
    replaceIn("capsule.yaml", "app: nova-kms:enclave", "app: other");
    assertFails(run("build.sh"), "did not use the expected image as App");
  }

  @Test
  void packagingRefusesAMavenThatWouldIgnoreTheChecksums() throws Exception {
    Tool.install(clone.resolve("bin/mvn"), "echo 'Apache Maven 3.8.7'; echo 'Java version: 25'");

    Outcome outcome = run("package.sh");

    assertFails(outcome, "needs Maven 3.10");
    assertThat(outcome.printed()).contains("pin.sh images");
  }

  private void publish(String digest) throws IOException {
    Files.writeString(clone.resolve("published"), digest + "\n");
  }

  private void set(String argument, String value) throws IOException {
    arguments.put(argument, value);
    Files.write(
        clone.resolve("settings"),
        ImageSettings.of(ServerConfig.ROOT, arguments).entrySet().stream()
            .map(setting -> setting.getKey() + "=" + setting.getValue())
            .toList());
  }

  private void replaceIn(String name, String from, String to) throws IOException {
    Path file = enclave.resolve(name);
    Files.writeString(file, Files.readString(file).replace(from, to));
  }

  private String succeed(String script, String... words) throws Exception {
    Outcome outcome = run(script, words);
    assertThat(outcome.status()).as(outcome.printed()).isZero();
    return outcome.printed();
  }

  private Outcome run(String script, String... words) throws Exception {
    ProcessBuilder program = new ProcessBuilder("sh", enclave.resolve(script).toString());
    program.command().addAll(List.of(words));
    program.environment().merge("PATH", "", (path, none) -> clone.resolve("bin") + ":" + path);
    return Tool.run(program.directory(clone.toFile()));
  }

  private static void assertFails(Outcome outcome, String message) {
    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed()).contains(message).doesNotContain("PCR0");
  }
}
