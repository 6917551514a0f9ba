package io.novakms.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.ClientSettingsFile;
import io.novakms.devnet.Devnet;
import io.novakms.testing.ClientJars;
import io.novakms.testing.Jvm;
import io.novakms.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java client as apps get it: its jars, and the example of its README as it stands. */
interface JavaClientContract {
  Path README = Path.of("clients", "java", "README.md");
  Pattern EXAMPLE = Pattern.compile("```java\n([^`]*class Greeting[^`]*)```");

  /** The cluster. */
  Devnet devnet();

  @Test
  default void javaExampleOfTheReadmeWorksOutsideOfTheClone(@TempDir Path empty)
      throws IOException, InterruptedException {
    Matcher example = EXAMPLE.matcher(Files.readString(README));
    assertThat(example.find()).isTrue();
    assertThat(run(example.group(1), empty))
        .hasSize(2)
        .startsWith("hello")
        .last()
        .asString()
        .matches("0x[0-9a-f]{130}");
  }

  @Test
  default void javaExampleOfTheProjectsReadmePrintsItsValue(@TempDir Path empty)
      throws IOException, InterruptedException {
    Matcher example =
        Pattern.compile("```java\n([^`]*)```").matcher(Files.readString(Path.of("README.md")));
    assertThat(example.find()).isTrue();
    String program =
        "import io.novakms.client.*; class Greeting { public static void main(String[] a) {\n"
            + example.group(1)
            + "} }";

    assertThat(run(program, empty)).containsExactly("32 hello");
  }

  private List<String> run(String program, Path empty) throws IOException, InterruptedException {
    Files.writeString(empty.resolve("Greeting.java"), program);
    for (Path jar : ClientJars.all()) {
      Files.copy(jar, empty.resolve(jar.getFileName()));
    }
    Path settings = ClientSettingsFile.write(devnet()).orElseThrow();
    Map<String, String> environment =
        Files.readAllLines(settings).stream()
            .map(line -> line.split("=", 2))
            .collect(Collectors.toMap(line -> line[0], line -> line[1]));
    List<String> line = Jvm.line(List.of("-cp", "*", "Greeting.java"));

    return new Program(line, empty, environment).run(Clusters.DEADLINE).lines().toList();
  }
}
