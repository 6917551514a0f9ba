package io.novakms.testing;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The source roots of the WAR and of the command. No package with classes is in both. */
public final class ProductSources {
  public static final List<Path> ROOTS =
      List.of(Path.of("src/main/java"), Path.of("src/command/java"));

  private ProductSources() {}

  /** Returns {@code path} below the root that has it, or below the WAR's if neither has. */
  public static Path resolve(String path) {
    return ROOTS.stream()
        .map(root -> root.resolve(path))
        .filter(Files::exists)
        .findFirst()
        .orElse(ROOTS.getFirst().resolve(path));
  }
}
