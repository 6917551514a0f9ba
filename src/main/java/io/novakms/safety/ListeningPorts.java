package io.novakms.safety;

import io.novakms.disk.Presence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the TCP ports at which a Linux process listens, from the tables of proc_net(5). */
final class ListeningPorts {
  private static final int LOCAL_ADDRESS = 1;
  private static final int STATE = 3;
  private static final int INODE = 9;
  private static final String LISTEN = "0A";

  /** 127.0.0.0/8, also mapped to IPv6, and ::1, as the little-endian words of x86 and ARM. */
  private static final Pattern LOOPBACK =
      Pattern.compile("(0{16}FFFF0000)?.{6}7F:.*|0{24}01000000:.*");

  private ListeningPorts() {}

  /** Returns the ports that other machines can reach. {@code process} is a directory of /proc. */
  static SortedSet<Integer> beyondLoopback(Path process) throws IOException {
    Set<String> own = openFiles(process);
    SortedSet<Integer> ports = new TreeSet<>(ports(process.resolve("net/tcp"), own));
    if (Presence.of(process.resolve("net/tcp6")).isPresent()) {
      ports.addAll(ports(process.resolve("net/tcp6"), own));
    }
    return ports;
  }

  private static List<Integer> ports(Path table, Set<String> own) throws IOException {
    try (Stream<String> lines = Files.lines(table)) {
      return lines
          .map(line -> line.strip().split("\\s+"))
          .filter(row -> row.length > INODE && row[STATE].equals(LISTEN))
          .filter(row -> own.contains("socket:[" + row[INODE] + "]"))
          .map(row -> row[LOCAL_ADDRESS])
          .filter(address -> !LOOPBACK.matcher(address).matches())
          .map(address -> HexFormat.fromHexDigits(address.split(":")[1]))
          .toList();
    }
  }

  private static Set<String> openFiles(Path process) throws IOException {
    Set<String> targets = new HashSet<>();
    try (Stream<Path> descriptors = Files.list(process.resolve("fd"))) {
      for (Path descriptor : descriptors.toList()) {
        try {
          targets.add(Files.readSymbolicLink(descriptor).toString());
        } catch (NoSuchFileException e) {
          // It was closed after it was listed.
        }
      }
    }
    return targets;
  }
}
