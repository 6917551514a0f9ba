package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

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
    assertThat(Files.readAllLines(Path.of("server-config/enclave/libraries.sha256")))
        .as("run server-config/enclave/pin.sh jars")
        .map(pin -> "WEB-INF/lib/" + pin.substring(pin.lastIndexOf(' ') + 1))
        .containsExactlyInAnyOrderElementsOf(LIBRARIES);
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
