package io.novakms.safety;

import static java.nio.file.attribute.PosixFilePermission.GROUP_WRITE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_WRITE;

import io.novakms.node.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Finds files with keys or passwords that other users can access. It reads only their modes. */
public final class KeyFileRules {
  private static final String SETTINGS = "node.env";

  /** The names that {@code init} and the manual give to files with secrets. */
  private static final List<String> NAMES =
      List.of(SETTINGS, "server.env", "tls.p12", "tls.properties", "tls.password");

  private static final List<String> KEYSTORE_SUFFIXES =
      List.of("", ".secrets", ".candidates.secrets");

  private KeyFileRules() {}

  /**
   * Checks the key store, and the files beside it and in {@code configuration}.
   *
   * @param allowsGroup whether the files' group may have access, which is how Kubernetes gives a
   *     volume to a pod
   */
  public static void check(
      Path keystore, Path configuration, boolean allowsGroup, Inspection found) {
    Path keys = keystore.toAbsolutePath().normalize();
    Set<Path> files = new LinkedHashSet<>();
    KEYSTORE_SUFFIXES.forEach(suffix -> files.add(Path.of(keys + suffix)));
    NAMES.forEach(name -> files.add(keys.resolveSibling(name)));
    NAMES.forEach(name -> files.add(configuration.resolve(name)));
    files.removeIf(Files::notExists);

    List<String> exposed = new ArrayList<>();
    for (Path file : files) {
      try {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
        if (!mode.endsWith(allowsGroup ? "---" : "------")) {
          exposed.add(file.toString());
        }
      } catch (IOException | UnsupportedOperationException e) {
        found.skip("The permissions of " + file + ", which the node can't read.");
      }
    }
    if (!exposed.isEmpty()) {
      found.add(
          Finding.critical(
              "key_files_exposed",
              "The permissions of " + String.join(", ", exposed) + " admit other users.",
              "Anyone who reads the node's keys and passwords can obtain the master secret.",
              "Run chmod 600 on each file. If someone may have read them, see docs/guide/departure.md."));
    }
    if (files.stream().noneMatch(file -> file.endsWith(SETTINGS))) {
      found.skip("Who can read the node's settings and TLS key, because it found no node.env.");
    }
  }

  /** Checks who can replace files in {@code directory}. Our images give it to the group root. */
  public static void checkDirectory(Path directory, Inspection found) {
    try {
      PosixFileAttributes owners = Files.readAttributes(directory, PosixFileAttributes.class);
      Set<PosixFilePermission> mode = owners.permissions();
      if (mode.contains(OTHERS_WRITE)
          || mode.contains(GROUP_WRITE) && !owners.group().getName().equals("root")) {
        found.warn(
            "directory_writable",
            "Other users can write to " + directory + ".",
            "They can replace the node's settings, keys or journal.",
            "Run chmod go-w on it, and check its files.");
      }
    } catch (NoSuchFileException e) {
      // The node does not use it.
    } catch (IOException | UnsupportedOperationException e) {
      found.skip("The permissions of " + directory + ", which the node can't read.");
    }
  }
}
