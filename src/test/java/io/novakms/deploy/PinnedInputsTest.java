package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.diagnostics.BuildVersion;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The versions and checksums that files name are those of this build. */
class PinnedInputsTest {
  @Test
  void enclaveImageNamesItsImagesByDigestOrNotAtAll() throws Exception {
    Dockerfile file = Dockerfile.read("enclave/Dockerfile");

    assertThat(file.all("FROM")).containsExactly("${BUILD_IMAGE} AS build", "${BASE_IMAGE}");
    assertThat(file.all("ARG"))
        .filteredOn(argument -> argument.contains("_IMAGE="))
        .hasSize(2)
        .allMatch(argument -> argument.matches("\\w+=(\\S+@sha256:\\p{XDigit}{64})?"));
    assertThat(file.all("RUN")).noneMatch(command -> command.contains("apt-get"));
  }

  @Test
  void scriptPinsTheDigestsThatDockerGivesAndNoOtherText(@TempDir Path clone) throws Exception {
    Path enclave = Files.createDirectories(clone.resolve("server-config/enclave"));
    for (String file : List.of("pin.sh", "Dockerfile")) {
      Files.writeString(enclave.resolve(file), ServerConfig.read("enclave/" + file));
    }
    Path docker = clone.resolve("bin/docker");
    ProcessBuilder pin = new ProcessBuilder("sh", enclave.resolve("pin.sh").toString(), "images");
    pin.environment().merge("PATH", "", (path, none) -> docker.getParent() + ":" + path);
    String digest = "sha256:" + "ab".repeat(32);

    Tool.install(docker, "echo 'Name: debian'");
    assertThat(Tool.run(pin).printed()).contains("no digest");
    assertThat(enclave.resolve("Dockerfile")).hasContent(ServerConfig.read("enclave/Dockerfile"));

    // Like buildx, it prints a table unless the format asks for JSON.
    Tool.install(
        docker,
        """
        case "$*" in
          *'{{json .Manifest.Digest}}'*) echo '"%s"' ;;
          *) echo 'Name: debian' ;;
        esac
        """
            .formatted(digest));
    assertThat(Tool.run(pin).status()).isZero();
    assertThat(Files.readAllLines(enclave.resolve("Dockerfile")))
        .filteredOn(line -> line.matches("ARG \\w+_IMAGE=\\S+@" + digest))
        .hasSize(2);
  }

  @Test
  void pinnedLibrariesAreThoseOfTheBuild() throws IOException, NoSuchAlgorithmException {
    List<Path> classPath =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(Path::of)
            .toList();
    List<String> pins = ServerConfig.read("enclave/libraries.sha256").lines().toList();

    assertThat(pins).isNotEmpty();
    for (String pin : pins) {
      String name = pin.substring(pin.lastIndexOf(' ') + 1);
      List<Path> jars = classPath.stream().filter(jar -> jar.endsWith(name)).toList();
      assertThat(jars).as(name + " is gone: run server-config/enclave/pin.sh jars").isNotEmpty();
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jars.get(0)));
      assertThat(pin).startsWith(HexFormat.of().formatHex(hash));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          CHANGELOG.md                                                        | '## %s'
          README.md                                                           | nova_kms-%s-py3
          clients/java/README.md                                              | nova-kms-client-%s.pom
          clients/python/README.md                                            | nova_kms-%s-py3
          clients/java/pom.xml                                                | <version>%s</version>
          clients/python/pyproject.toml                                       | version = "%s"
          clients/typescript/package.json                                     | "version": "%s"
          server-config/kubernetes/overlays/payara-micro/kustomization.yaml   | newTag: %s-
          server-config/kubernetes/overlays/payara-server/kustomization.yaml  | newTag: %s-
          server-config/kubernetes/overlays/wildfly/kustomization.yaml        | newTag: %s-
          """)
  void fileNamesTheVersionOfThisRelease(Path file, String text) {
    assertThat(file)
        .content()
        .contains(text.formatted(BuildVersion.VERSION.replace("-SNAPSHOT", "")));
  }
}
