package io.novakms.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The command's directory in the user's cache. Under {@code sudo -E} the variables name the home of
 * another user, who could not use or replace what root creates there.
 *
 * @param user the name of the user that runs the command
 */
record CacheDirectory(Path path, String user) {
  private static final String ROOT = "root";

  /** Returns the directory, which need not exist; empty if the variables name none. */
  static Optional<CacheDirectory> of(Shell shell) {
    return shell
        .variable("XDG_CACHE_HOME")
        .map(Path::of)
        .filter(Path::isAbsolute)
        .or(() -> shell.variable("HOME").map(home -> Path.of(home, ".cache")))
        .map(cache -> cache.resolve("nova-kms").toAbsolutePath())
        .map(path -> new CacheDirectory(path, System.getProperty("user.name")));
  }

  /** Creates the directory, or returns false if root would write in one of another user. */
  boolean create() throws IOException {
    if (user.equals(ROOT) && !owners().getFirst().equals(ROOT)) {
      return false;
    }
    Files.createDirectories(path);
    return true;
  }

  /** Returns whether root owns the directory, or its nearest parent, within one of this user. */
  boolean isTakenByRoot() {
    try {
      List<String> owners = owners();
      return !user.equals(ROOT) && owners.getFirst().equals(ROOT) && owners.contains(user);
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns the owners of the existing part of the path, the innermost first. */
  private List<String> owners() throws IOException {
    Path existing = path;
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    List<String> owners = new ArrayList<>();
    for (Path part = existing.toRealPath(); part != null; part = part.getParent()) {
      owners.add(Files.getOwner(part).getName());
    }
    return owners;
  }
}
