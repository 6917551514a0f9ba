package io.novakms.devnet;

import static org.awaitility.Awaitility.await;

import io.novakms.testing.Jvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Ways into and out of a container, or another namespace, that has no network but its own loopback
 * interface, so that nothing in it can be reached from elsewhere, or reaches anything else. They
 * end with {@link #close}.
 */
public final class ContainerWays implements AutoCloseable {
  private final Path sockets;
  private final List<Relay> relays = new ArrayList<>();
  private final Process inside;

  /**
   * Opens them.
   *
   * @param pid of a process in the container
   * @param in ports of 127.0.0.1 in the container, by those out here that lead to them
   * @param out ports of 127.0.0.1 out here that are reached in the container by the same numbers
   */
  public ContainerWays(long pid, Map<Integer, Integer> in, Set<Integer> out) {
    try {
      sockets = Files.createTempDirectory("ways");
      List<String> line =
          new ArrayList<>(
              List.of(
                  "nsenter",
                  "--net=" + namespace(pid),
                  "sh",
                  "-c",
                  "ip link set lo up; exec \"$@\"",
                  "ways",
                  Jvm.JAVA,
                  "-Xmx32m",
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  EnclaveHost.classes().toString(),
                  Inside.class.getName()));
      out.forEach(
          port -> {
            relays.add(Relay.start(socket(port), () -> Relay.port(port)));
            line.add(port + "=" + socket(port));
          });
      in.forEach(
          (outside, port) -> {
            relays.add(Relay.start(Relay.port(outside), () -> socket(port)));
            line.add(socket(port) + "=" + port);
          });
      inside =
          new ProcessBuilder(line)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** That of {@code pid}, once it has left ours. */
  private static Path namespace(long pid) {
    Path link = Path.of("/proc/" + pid + "/ns/net");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                !Files.readSymbolicLink(link)
                    .equals(Files.readSymbolicLink(Path.of("/proc/self/ns/net"))));
    return link;
  }

  private UnixDomainSocketAddress socket(int port) {
    return UnixDomainSocketAddress.of(sockets.resolve(port + ".sock"));
  }

  @Override
  public void close() {
    relays.forEach(Relay::close);
    try {
      inside.getOutputStream().close();
      inside.waitFor();
    } catch (IOException e) {
      inside.destroyForcibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    Directories.delete(sockets);
  }

  /** The process in the container's network. It ends with its input, and so with the test. */
  static final class Inside {
    private Inside() {}

    /** Takes {@code FROM=TO...}, each a port of 127.0.0.1 or a socket's file. */
    public static void main(String[] args) throws IOException {
      for (String relay : args) {
        String[] ends = relay.split("=", 2);
        Relay.start(address(ends[0]), () -> address(ends[1]));
      }
      System.in.readAllBytes();
    }

    private static SocketAddress address(String text) {
      return text.startsWith("/")
          ? UnixDomainSocketAddress.of(text)
          : Relay.port(Integer.parseInt(text));
    }
  }
}
