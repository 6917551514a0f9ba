package io.novakms.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The client library as its own project packed it, with the libraries that it needs. */
public final class ClientJars {
  private static final Path BUILT = Path.of("clients", "java", "target");

  private ClientJars() {}

  /** All of them: what an app gets from its build. */
  public static List<Path> all() {
    return Stream.concat(newest(jarsIn(BUILT)).stream(), jarsIn(BUILT.resolve("lib"))).toList();
  }

  /** A build without {@code clean} leaves the jars of earlier versions in the directory. */
  private static Optional<Path> newest(Stream<Path> jars) {
    return jars.filter(jar -> !jar.toString().matches(".*-(sources|javadoc)\\.jar"))
        .max(Comparator.comparingLong(jar -> jar.toFile().lastModified()));
  }

  private static Stream<Path> jarsIn(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList().stream();
    } catch (IOException e) {
      throw new UncheckedIOException("run mvn -f clients/java package first", e);
    }
  }
}
