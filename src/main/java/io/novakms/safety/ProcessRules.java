package io.novakms.safety;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the node's process by the files that Linux documents in proc(5) and cgroups(7).
 *
 * @param root the directory that has {@code proc} and {@code sys}
 */
public record ProcessRules(Path root, Inspection found) {
  /** The defaults of Payara's console and JMX, and of WildFly's management interfaces. */
  private static final Set<Integer> ADMIN_PORTS = Set.of(4848, 8686, 9990, 9993);

  private interface Rule {
    void check() throws IOException;
  }

  /** Applies every rule. A rule whose files can't be read is listed as not checked. */
  public void check() {
    apply("The server's user", this::checkUser);
    apply("Core dumps", this::checkCoreDumps);
    apply("Swap", this::checkSwap);
    apply("The server's open ports", this::checkPorts);
  }

  private void apply(String subject, Rule rule) {
    try {
      rule.check();
    } catch (IOException | UncheckedIOException e) {
      found.skip(subject + ", because the node can't read that from /proc.");
    }
  }

  private void checkUser() throws IOException {
    if (firstWordAfter("Uid:", "proc/self/status").equals("0")) {
      found.warn(
          "runs_as_root",
          "The server runs as root.",
          "A flaw in the server exposes the whole machine.",
          "Give it a user of its own, as the units in server-config/systemd do.");
    }
  }

  private void checkCoreDumps() throws IOException {
    if (!firstWordAfter("Max core file size", "proc/self/limits").equals("0")) {
      found.warn(
          "core_dumps_on",
          "Core dumps are on.",
          "A crash can write the master secret to the disk.",
          "Start the server with 'ulimit -c 0', LimitCORE=0 or '--ulimit core=0'.");
    }
  }

  private void checkSwap() throws IOException {
    // The first line is a heading.
    if (lines("proc/swaps").size() > 1 && !cgroupForbidsSwap()) {
      found.warn(
          "swap_on",
          "The server's memory can be swapped out.",
          "The master secret can end up on the disk.",
          "Turn swap off, or set MemorySwapMax=0 for the service.");
    }
  }

  private boolean cgroupForbidsSwap() throws IOException {
    Path top = root.resolve("sys/fs/cgroup");
    Path own = top.resolve(restOfLine("0::/", "proc/self/cgroup").orElse("")).normalize();
    for (Path group = own; group.startsWith(top); group = group.getParent()) {
      Path limit = group.resolve("memory.swap.max");
      if (Files.exists(limit) && Files.readString(limit).strip().equals("0")) {
        return true;
      }
    }
    return false;
  }

  private void checkPorts() throws IOException {
    List<String> others = new ArrayList<>();
    for (int port : ListeningPorts.beyondLoopback(root.resolve("proc/self"))) {
      if (ADMIN_PORTS.contains(port)) {
        found.warn(
            "admin_port_open",
            "The administration port " + port + " listens beyond loopback.",
            "Anyone who gets past its password can read the master secret.",
            "Bind it to 127.0.0.1, as the files in server-config do.");
      } else {
        others.add(Integer.toString(port));
      }
    }
    if (!others.isEmpty()) {
      found.skip(
          "That each of these open ports serves HTTPS or is blocked: "
              + String.join(", ", others)
              + ".");
    }
  }

  private String firstWordAfter(String label, String file) throws IOException {
    return restOfLine(label, file)
        .orElseThrow(() -> new IOException(file + " lacks " + label))
        .split("\\s+")[0];
  }

  private Optional<String> restOfLine(String label, String file) throws IOException {
    return lines(file).stream()
        .filter(line -> line.startsWith(label))
        .map(line -> line.substring(label.length()).strip())
        .findFirst();
  }

  private List<String> lines(String file) throws IOException {
    return Files.readAllLines(root.resolve(file));
  }
}
