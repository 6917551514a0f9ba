package io.novakms.devnet;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Starts commands in a world like that inside an enclave, by Linux' namespaces: only a loopback
 * interface, no name server, no address for the host's own name, nothing executable in {@code /tmp}
 * and {@code /run}, 1,024 open files, and one directory at {@code /mnt} that the outside shares.
 * All processes of a world end when its first one does, or the one that started it.
 */
final class Namespaces {
  private static final List<String> UNSHARE =
      List.of(
          "--net",
          "--uts",
          "--ipc",
          "--mount",
          "--pid",
          "--fork",
          "--kill-child=KILL",
          "--mount-proc");

  /** Makes an ordinary user root, but only inside. */
  private static final List<String> OWN_USERS = List.of("--user", "--map-root-user");

  private static final int CHECK_SECONDS = 30;

  // What follows the script: the shared directory, and others that must stay where they are even
  // below /tmp; "--"; the command.
  private static final String SCRIPT =
      """
      exec 2>&1
      set -eu
      ip link set lo up
      # Who is root only inside may not; the name has no address then, either.
      { echo '(none)' > /proc/sys/kernel/hostname; } 2> /dev/null || :
      for name in hosts nsswitch.conf resolv.conf; do
        [ ! -e "/etc/$name" ] || mount --bind "$1/etc/$name" "/etc/$name"
      done
      shared=$1
      mount --rbind /tmp /mnt
      mount -t tmpfs -o nodev,nosuid,noexec tmpfs /tmp
      mount -t tmpfs -o nodev,nosuid,noexec,mode=0755 tmpfs /run
      while [ "$1" != -- ]; do
        case $1 in /tmp/*)
          mkdir -p "$1"
          mount --rbind "/mnt/${1#/tmp/}" "$1" ;;
        esac
        shift
      done
      shift
      mount --rbind "$shared" /mnt
      ulimit -Sn 1024
      ulimit -Hn 4096
      exec "$@"
      """;

  private final List<String> options;

  private Namespaces(List<String> options) {
    this.options = options;
  }

  /**
   * What this user may have on this machine.
   *
   * @param shared a directory to try it with, prepared as for {@link #inside}
   * @throws DevnetException with the reason, where it is nothing
   */
  static Namespaces find(Path shared) {
    Namespaces plain = new Namespaces(List.of());
    Optional<String> refused = plain.refusal(shared, List.of(), List.of("true"));
    if (refused.isEmpty()) {
      return plain;
    }
    Namespaces own = new Namespaces(OWN_USERS);
    Optional<String> refusedToo = own.refusal(shared, List.of(), List.of("true"));
    if (refusedToo.isEmpty()) {
      return own;
    }
    throw new DevnetException(
        "an enclave can't be emulated on this machine: "
            + refusedToo.get()
            + "; that requires Linux with util-linux and iproute2, and root, or a kernel"
            + " that lets ordinary users have namespaces (sysctl user.max_user_namespaces,"
            + " kernel.unprivileged_userns_clone,"
            + " kernel.apparmor_restrict_unprivileged_userns); in a container, one that may"
            + " mount");
  }

  /**
   * The command line that runs {@code command} in a world of its own.
   *
   * @param shared what is {@code /mnt} there; holds an {@code etc} with what replaces the files of
   *     the same names
   * @param needed directories that have to be seen under their names
   */
  List<String> inside(Path shared, Collection<Path> needed, List<String> command) {
    List<String> line = new ArrayList<>(List.of("unshare"));
    line.addAll(options);
    line.addAll(UNSHARE);
    line.addAll(List.of("sh", "-c", SCRIPT, "enclave", shared.toString()));
    needed.forEach(directory -> line.add(directory.toString()));
    line.add("--");
    line.addAll(command);
    return line;
  }

  /** Runs {@code command} as {@link #inside} does, and returns the reason if it fails. */
  Optional<String> refusal(Path shared, Collection<Path> needed, List<String> command) {
    try {
      Process process =
          new ProcessBuilder(inside(shared, needed, command)).redirectErrorStream(true).start();
      if (!process.waitFor(CHECK_SECONDS, TimeUnit.SECONDS)) {
        process.destroyForcibly();
        return Optional.of("unshare does not end");
      }
      String reported = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return process.exitValue() == 0
          ? Optional.empty()
          : Optional.of(reported.strip().replace('\n', ' '));
    } catch (IOException e) {
      return Optional.of(e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.of("interrupted");
    }
  }
}
