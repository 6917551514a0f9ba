package io.novakms.devnet;

import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.testing.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A container of an enclave's image, with nothing that the image does not have itself, in a world
 * like an enclave's: only a loopback interface, on which the Capsule API and the chain are, no name
 * server, nothing executable in {@code /tmp}, few open files, and a front outside that ends the
 * TLS. Its node is registered.
 */
final class EnclaveContainer implements AutoCloseable {
  /** Ports of {@code capsule.yaml}. */
  private static final int NODE = 8000;

  private static final int CAPSULE = 18_000;
  private static final int CHAIN = 18_545;

  private static final Duration STEP = Duration.ofMinutes(5);

  private final Path directory;
  private final int port = FreePorts.next();
  private final String name = "nova-kms-enclave-" + port;
  private final CapsuleEmulator tee = CapsuleEmulator.start(CapsuleIdentity.random());
  private final TlsFront front;
  private final ContainerWays ways;

  /**
   * Starts it.
   *
   * @param directory for its files; gets {@code node.log} in the end
   * @param chain where the contracts are that the image has the addresses of
   * @param authority signs the front's certificate
   */
  EnclaveContainer(String image, Path directory, DevChain chain, CertificateAuthority authority)
      throws IOException {
    this.directory = directory;
    int published = FreePorts.next();
    this.front = TlsFront.start(port, authority.servingContext(List.of("localhost")), published);
    chain.registerInstance(
        chain.kmsAppId(),
        DevChain.FIRST_VERSION,
        DevChain.NewInstance.verified(
            contact().wallet(), "https://kms-1.test", contact().publicKey().spki()));
    chain.fund(contact().wallet(), DevChain.ONE_ETHER);
    run(
        directory,
        "--detach",
        "--name=" + name,
        "--tmpfs=/tmp:noexec",
        "--volume=" + file("hosts", "127.0.0.1 localhost\n") + ":/etc/hosts:ro",
        "--volume=" + file("resolv.conf", "") + ":/etc/resolv.conf:ro",
        image);
    this.ways =
        new ContainerWays(
            Long.parseLong(podman("inspect", "--format={{.State.Pid}}", name)),
            Map.of(published, NODE),
            Map.of(CAPSULE, tee.url().getPort(), CHAIN, chain.rpc().url().getPort()));
  }

  /** How apps reach its node, through the front. */
  NodeContact contact() {
    return new NodeContact(
        URI.create("https://localhost:" + port),
        Wallet.parse(tee.identity().address()),
        TeePublicKey.parse(tee.identity().teePubkey()));
  }

  /** Returns the id of the user that the node runs as. */
  int userId() throws IOException {
    String process = podman("inspect", "--format={{.State.Pid}}", name);
    return (Integer) Files.getAttribute(Path.of("/proc", process), "unix:uid");
  }

  @Override
  public void close() throws IOException {
    ways.close();
    front.close();
    tee.close();
    file("node.log", podman("logs", name));
    podman("rm", "--force", "--time=0", name);
  }

  private Path file(String called, String content) throws IOException {
    return Files.writeString(directory.resolve(called), content);
  }

  private String podman(String... arguments) throws IOException {
    return podman(directory, arguments);
  }

  /** Runs a container that reaches nothing, and opens no more files than one in an enclave. */
  static String run(Path directory, String... arguments) throws IOException {
    return podman(
        directory,
        Stream.concat(
                Stream.of(
                    "run",
                    "--pull=never",
                    "--network=none",
                    "--ulimit=nofile=1024:4096",
                    "--ulimit=nproc=20000:20000"),
                Stream.of(arguments))
            .toArray(String[]::new));
  }

  /** Runs {@code podman} in {@code directory}, and returns what it printed. */
  static String podman(Path directory, String... arguments) throws IOException {
    List<String> line =
        Stream.concat(Stream.of("podman", "--runtime=runc"), Stream.of(arguments)).toList();
    try {
      return new Program(line, directory, Map.of()).run(STEP);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
