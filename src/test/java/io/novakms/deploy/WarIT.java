package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.Sha256;
import io.novakms.testing.BuiltWar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The WAR as it was built. Servers read all classes of a library that isn't marked for them. */
class WarIT {
  private static final List<String> LIBRARIES = BuiltWar.entries("WEB-INF/lib/.+\\.jar");

  @Test
  void enclaveImagePinsEveryLibrary() throws IOException {
    List<String> pins = Files.readAllLines(Path.of("server-config/enclave/checksums.sha256"));

    assertThat(LIBRARIES).isNotEmpty();
    for (String library : LIBRARIES) {
      // The WAR's own copies have an added index. Those in target/lib are the published files.
      Path jar = Path.of("target/lib").resolve(Path.of(library).getFileName());
      String checksum = Sha256.hexOf(Files.readAllBytes(jar));
      assertThat(pins)
          .as("%s is not pinned: run server-config/enclave/pin.sh jars", jar)
          .anyMatch(pin -> pin.startsWith(checksum) && pin.endsWith("/" + jar.getFileName()));
    }
  }

  @Test
  void everyLibraryIsMarkedForPayara() {
    assertThat(LIBRARIES)
        .hasSizeGreaterThan(10)
        .allSatisfy(
            library ->
                assertThat(BuiltWar.entries("WEB-INF__lib__.+"))
                    .contains(library.replace("/", "__").replace(".jar", "_jar")));
  }

  @Test
  void everyLibraryHasAnIndexForWildFly(@TempDir Path directory) {
    assertThat(LIBRARIES)
        .hasSizeGreaterThan(10)
        .allSatisfy(
            name -> {
              try (JarFile library = new JarFile(BuiltWar.copy(name, directory).toFile())) {
                assertThat(library.getEntry("META-INF/jandex.idx")).isNotNull();
              }
            });
  }

  /** Bouncy Castle's are signed. */
  @Test
  void theMarksLeaveSignedClassesSigned(@TempDir Path directory) throws IOException {
    String name =
        LIBRARIES.stream().filter(one -> one.contains("bcprov")).findFirst().orElseThrow();
    try (JarFile library = new JarFile(BuiltWar.copy(name, directory).toFile())) {
      JarEntry provider =
          library.getJarEntry("org/bouncycastle/jce/provider/BouncyCastleProvider.class");
      library.getInputStream(provider).readAllBytes();
      assertThat(provider.getCodeSigners()).isNotEmpty();
    }
  }
}
