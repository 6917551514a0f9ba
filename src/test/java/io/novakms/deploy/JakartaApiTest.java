package io.novakms.deploy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The WAR is compiled against Jakarta EE 11, but also runs on servers of version 10. There, a newer
 * method fails only when it is called, and a newer member of an annotation is ignored.
 */
@Tag("ci")
class JakartaApiTest {
  private static final Path SOURCES = Path.of("src/main/java");
  private static final Path CLASSES = Path.of("target/classes");
  private static final String VERSION_10 = "target/jakarta-ee-10/api.jar";

  @TempDir private Path output;

  @Test
  void warCompilesAgainstVersion10AndCallsTheSameMethods() throws IOException {
    List<Path> users = new ArrayList<>();
    for (Path source : files(SOURCES)) {
      Path built =
          CLASSES.resolve(SOURCES.relativize(source).toString().replace(".java", ".class"));
      if (Files.readString(source).contains("jakarta.")
          || Files.exists(built) && Files.readString(built, ISO_8859_1).contains("jakarta/")) {
        users.add(source);
      }
    }

    assertThat(users).isNotEmpty();
    assertThat(errorsOf(users)).isEmpty();
    for (Path file : files(output)) {
      assertThat(calls(CLASSES.resolve(output.relativize(file))))
          .as("an overload of version 11 in %s", file.getFileName())
          .hasSameElementsAs(calls(file));
    }
  }

  @Test
  void newerMethodAndNewerClassAreNoticed() throws IOException {
    String code =
        """
        class Newer {
          jakarta.enterprise.invoke.Invoker<?, ?> invoker;

          void set(jakarta.servlet.ServletResponse response) {
            response.setCharacterEncoding(java.nio.charset.StandardCharsets.UTF_8);
          }
        }
        """;

    assertThat(errorsOf(List.of(Files.writeString(output.resolve("Newer.java"), code))))
        .contains("jakarta.enterprise.invoke", "setCharacterEncoding");
  }

  private String errorsOf(List<Path> sources) throws IOException {
    List<String> classPath = new ArrayList<>(List.of(VERSION_10));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (!hasJakartaClasses(entry)) {
        classPath.add(entry);
      }
    }
    List<String> line = new ArrayList<>(List.of("-proc:none", "-d", output.toString(), "-cp"));
    line.add(String.join(File.pathSeparator, classPath));
    sources.forEach(source -> line.add(source.toString()));
    StringWriter messages = new StringWriter();
    PrintWriter out = new PrintWriter(messages, true);
    int status =
        ToolProvider.findFirst("javac").orElseThrow().run(out, out, line.toArray(String[]::new));
    return status == 0 ? "" : "javac failed: " + messages;
  }

  private static boolean hasJakartaClasses(String entry) throws IOException {
    if (!entry.endsWith(".jar")) {
      return false;
    }
    try (ZipFile jar = new ZipFile(entry)) {
      return jar.stream().anyMatch(file -> file.getName().startsWith("jakarta/"));
    }
  }

  private static List<String> calls(Path classFile) throws IOException {
    List<String> calls = new ArrayList<>();
    for (PoolEntry entry : ClassFile.of().parse(classFile).constantPool()) {
      if (entry instanceof MemberRefEntry member && !member.name().stringValue().contains("$")) {
        calls.add(member.owner().asInternalName() + "." + member.name() + member.type());
      }
    }
    return calls;
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(file -> file.toString().matches(".*\\.(java|class)")).toList();
    }
  }
}
