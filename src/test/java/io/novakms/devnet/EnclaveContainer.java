package io.novakms.devnet;

import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.testing.Program;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A registered node in a container of an enclave's image. It runs under {@link EnclaveRuntime} with
 * only the image's files and a loopback interface, behind the guide's Caddy.
 */
final class EnclaveContainer implements AutoCloseable {
  /** The file with which Helios verifies TLS. */
  static final Path AUTHORITIES = Path.of("/etc/ssl/certs/ca-certificates.crt");

  private static final AttestationAuthority NITRO = AttestationAuthority.create();
  private static final Duration STEP = Duration.ofMinutes(5);

  private final Path directory;
  private final int published = FreePorts.next();
  private final String name = "nova-kms-enclave-" + published;
  private final CapsuleEmulator tee =
      Capsules.start(Capsules.newIdentity(), NITRO, EnclaveImage.named("node"));
  private final List<Path> mounts = new ArrayList<>();
  private final List<Relay> relays;
  private final Caddy front;

  /**
   * Registers the node and starts its front.
   *
   * @param directory for its files, among them {@code node.log}
   * @param chain has the contracts that the image names
   */
  EnclaveContainer(Path directory, EnclaveHost host, DevChain chain) throws IOException {
    this.directory = directory;
    Path shared = EnclaveHost.makeShared(directory.resolve("mnt"));
    this.relays = host.connect(shared, () -> tee.url().getPort(), published);
    String site = name + ".test";
    this.front =
        new Caddy(directory, host.authority(), site, published, tee.auxiliaryUrl().getPort());
    host.publish(site, front.port());
    chain.registerInstance(
        chain.kmsAppId(),
        DevChain.FIRST_VERSION,
        DevChain.NewInstance.verified(
            contact().wallet(), "https://" + site, contact().publicKey().spki()));
    chain.fund(contact().wallet(), DevChain.ONE_ETHER);
  }

  /** Starts {@code image}, optionally with a journal on Capsule's mount. */
  void start(String image, boolean hasJournal) throws IOException {
    Path shared = directory.resolve("mnt");
    List<String> line =
        new ArrayList<>(
            List.of(
                "--detach",
                "--name=" + name,
                "--log-driver=k8s-file",
                "--log-opt=path=" + directory.resolve("node.log"),
                "--hostname=(none)",
                "--env=KMS_ATTESTATION_ROOT=" + NITRO.root(),
                "--tmpfs=/tmp:noexec",
                "--tmpfs=/run:noexec",
                "--volume=" + shared + ":/mnt",
                "--volume=" + shared + "/etc/hosts:/etc/hosts:ro",
                "--volume=" + shared + "/etc/resolv.conf:/etc/resolv.conf:ro",
                "--volume=" + EnclaveHost.classes() + ":" + EnclaveHost.classes() + ":ro",
                // The imitated runtime has two threads for each connection.
                "--pids-limit=-1",
                "--entrypoint="));
    if (hasJournal) {
      mountJournal(Directories.make(shared.resolve("journal")));
      line.add("--env=KMS_DATA_DIR=" + CapsuleMount.PATH);
    }
    line.add(image);
    String entryPoint = podman("inspect", "--format={{join .Config.Entrypoint \" \"}}", image);
    line.addAll(
        EnclaveRuntime.command("/opt/java/bin/java", AUTHORITIES, List.of(entryPoint.split(" "))));
    run(directory, line.toArray(String[]::new));
  }

  private void mountJournal(Path mountPoint) throws IOException {
    String disk = Directories.make(disk()).toString();
    execute(directory, List.of("mount", "-t", "tmpfs", "-o", "size=128m", "tmpfs", disk));
    mounts.add(disk());
    execute(directory, CapsuleMount.command(disk(), mountPoint.toString()));
    mounts.add(mountPoint);
  }

  /** Returns the host's side of the journal's mount. */
  Path disk() {
    return directory.resolve("disk");
  }

  Caddy front() {
    return front;
  }

  /** Returns the port of 127.0.0.1 that leads to the node without the front. */
  int publishedPort() {
    return published;
  }

  /** How apps reach its node, through the front. */
  NodeContact contact() {
    return new NodeContact(
        URI.create("https://localhost:" + front.port()),
        Wallet.parse(tee.identity().address()),
        TeePublicKey.parse(tee.identity().teePubkey()));
  }

  /** Returns the id of the user that the node runs as. */
  int userId() throws IOException {
    ProcessHandle node = runtime().children().findFirst().orElseThrow();
    return (Integer) Files.getAttribute(Path.of("/proc/" + node.pid()), "unix:uid");
  }

  /** Returns the process of the imitated runtime. */
  ProcessHandle runtime() throws IOException {
    long pid = Long.parseLong(podman("inspect", "--format={{.State.Pid}}", name));
    return ProcessHandle.of(pid).orElseThrow();
  }

  @Override
  public void close() throws IOException {
    podman("rm", "--force", "--ignore", "--time=0", name);
    front.close();
    relays.forEach(Relay::close);
    tee.close();
    for (Path mount : mounts) {
      execute(directory, List.of("umount", "--lazy", mount.toString()));
    }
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
    return execute(directory, line);
  }

  private static String execute(Path directory, List<String> line) throws IOException {
    try {
      return new Program(line, directory, Map.of()).run(STEP);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
