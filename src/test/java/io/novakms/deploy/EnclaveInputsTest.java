package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code enclave/inputs.sh} says of an image, for others to compare. */
class EnclaveInputsTest {
  private static final String HASH_OF_A =
      "ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb";

  @TempDir private Path image;

  @BeforeEach
  void fill() throws IOException {
    Files.createDirectories(image.resolve("opt/with blank"));
    write("opt/with blank/file", "a");
    Files.createSymbolicLink(image.resolve("opt/link"), Path.of("with blank"));
  }

  @Test
  void filesAndLinksAreNamedWithWhatIsInThem() throws Exception {
    assertThat(inputs())
        .anyMatch(line -> line.matches("f 644 \\d+:\\d+ 1000 " + HASH_OF_A + " .*with blank/file"))
        .anyMatch(line -> line.matches("l 777 \\d+:\\d+ - with blank ./opt/link"))
        .anyMatch(line -> line.matches("d \\d+ \\d+:\\d+ - - ./opt/with blank"))
        .last()
        .asString()
        .matches("all [0-9a-f]{64}");
  }

  @Test
  void everyChangeChangesTheLastLine() throws Exception {
    String before = last();

    write("opt/with blank/file", "b");
    String changed = last();
    assertThat(changed).isNotEqualTo(before);
    write("opt/with blank/file", "a");
    assertThat(last()).isEqualTo(before);
    assertThat(image.resolve("opt/with blank/file").toFile().setExecutable(true)).isTrue();
    assertThat(last()).isNotEqualTo(before);
  }

  @Test
  void whatARuntimePutsIntoAContainerIsLeftOut() throws Exception {
    Files.createDirectories(image.resolve("etc"));
    String before = last();

    write("etc/hosts", "127.0.0.1 other");
    write("etc/resolv.conf", "");

    assertThat(last()).isEqualTo(before);
  }

  private String last() throws IOException, InterruptedException {
    List<String> lines = inputs();
    return lines.get(lines.size() - 1);
  }

  private List<String> inputs() throws IOException, InterruptedException {
    String script = ServerConfig.ROOT.resolve("enclave/inputs.sh").toString();
    return Tool.output("sh", script, image.toString()).lines().toList();
  }

  private void write(String name, String text) throws IOException {
    Path file = Files.writeString(image.resolve(name), text);
    Files.setLastModifiedTime(file, FileTime.from(Instant.ofEpochSecond(1000)));
  }
}
