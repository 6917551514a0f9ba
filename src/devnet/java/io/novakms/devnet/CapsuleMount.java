package io.novakms.devnet;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Command lines for {@code capsule_mount.py}, which imitates Capsule's mount with FUSE. */
final class CapsuleMount {
  /** The mount point in the manifest. */
  static final String PATH = "/mnt/journal";

  private static final Path SCRIPT =
      Path.of("src", "devnet", "python", "capsule_mount.py").toAbsolutePath();

  private CapsuleMount() {}

  /** Returns the command line that mounts {@code directory} at {@code mountPoint}. */
  static List<String> command(Path directory, String mountPoint) {
    // Another Python on the PATH would not find the system's packages.
    return List.of("/usr/bin/python3", SCRIPT.toString(), directory.toString(), mountPoint);
  }

  /** Returns the command line that mounts {@code directory} in an enclave and runs {@code next}. */
  static List<String> before(Path directory, List<String> next) {
    String script = "mkdir -p \"$4\"; \"$1\" \"$2\" \"$3\" \"$4\"; shift 4; exec \"$@\"";
    List<String> line = new ArrayList<>(List.of("sh", "-ec", script, "mount"));
    line.addAll(command(directory, PATH));
    line.addAll(next);
    return line;
  }
}
