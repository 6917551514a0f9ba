package io.novakms.devnet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;

/**
 * A machine that runs enclaves as {@code nova-enclave-capsule} does. Through its egress proxy they
 * reach each other, by their names, the chain's provider, and nobody else.
 */
final class EnclaveHost implements AutoCloseable {
  /** All names but those of one label, such as the host's own; no addresses. */
  private static final EgressPolicy POLICY =
      new EgressPolicy(List.of("**"), List.of("*", "**.internal"));

  // There is no name server, so no name but localhost has an address.
  private static final Map<String, String> ETC =
      Map.of(
          "hosts", "127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback\n",
          "nsswitch.conf", "passwd: files\ngroup: files\nhosts: files dns\n",
          "resolv.conf", "");

  private static final int HTTPS = 443;

  /** What fits into a socket's address. */
  private static final int MAX_PATH_BYTES = 107;

  private static final Logger LOG = System.getLogger(EnclaveHost.class.getName());

  private final Path directory;
  private final Namespaces namespaces;
  private final CertificateAuthority authority;
  private final TlsFront provider;
  private final EgressProxy egress = EgressProxy.start(POLICY);

  /**
   * Starts the way out.
   *
   * @param directory where the files of all nodes are
   * @param namespaces what this machine allows
   * @param authority whose certificates the nodes' fronts show
   * @param chain its JSON-RPC
   */
  EnclaveHost(Path directory, Namespaces namespaces, CertificateAuthority authority, URI chain) {
    this.directory = directory;
    this.namespaces = namespaces;
    this.authority = authority;
    int port = FreePorts.next();
    this.provider =
        TlsFront.start(
            port, authority.servingContext(List.of(LightClient.PROVIDER)), chain.getPort());
    publish(LightClient.PROVIDER, port);
  }

  /**
   * What this user may do on this machine.
   *
   * @param directory to try it with
   * @throws DevnetException with the reason, where no enclave can be played
   */
  static Namespaces check(Path directory) {
    return Namespaces.find(makeShared(directory));
  }

  /**
   * Builds one more enclave. Nothing runs in it yet.
   *
   * @param serverConfig the {@code server-config} of the node's release
   * @param capsule the port of 127.0.0.1 where its Capsule API is now
   */
  Enclave build(NodeLaunch launch, Path serverConfig, IntSupplier capsule) {
    Path shared = makeShared(launch.directory().resolve("mnt"));
    Enclave enclave = new Enclave(launch, serverConfig, shared, this, capsule);
    publish(enclave.registeredUrl().getHost(), enclave.url().getPort());
    return enclave;
  }

  /** Lets enclaves reach {@code port} of 127.0.0.1 as the HTTPS server {@code name}. */
  void publish(String name, int port) {
    egress.lead(name + ":" + HTTPS, port);
  }

  /** Leaves new connections to the HTTPS server {@code name} unanswered, until it is published. */
  void silence(String name) {
    egress.silence(name + ":" + HTTPS);
  }

  /**
   * Opens the host's ends of the sockets that {@link EnclaveRuntime} expects in {@code shared}.
   *
   * @param capsule the current port of the emulated Capsule API
   * @param published the port of 127.0.0.1 that will lead to the node
   */
  List<Relay> connect(Path shared, IntSupplier capsule, int published) {
    return List.of(
        Relay.start(socket(shared, "egress"), () -> Relay.port(egressPort())),
        Relay.start(socket(shared, "capsule"), () -> Relay.port(capsule.getAsInt())),
        Relay.start(Relay.port(published), () -> socket(shared, "ingress")));
  }

  /**
   * Returns whether this machine can imitate Capsule's mount, and logs a warning if it can't.
   *
   * @throws DevnetException instead of the warning, with {@code -Dkms.fuse=required}
   */
  boolean canMount(Path shared) {
    List<String> trial = CapsuleMount.before(shared.resolve("etc"), List.of("true"));
    Optional<String> problem =
        namespaces
            .refusal(shared, List.of(Path.of("").toAbsolutePath()), trial)
            .map(why -> "imitating Capsule's mount needs /dev/fuse and python3-fusepy: " + why);
    if (problem.isPresent() && "required".equals(System.getProperty("kms.fuse"))) {
      throw new DevnetException(problem.get());
    }
    problem.ifPresent(why -> LOG.log(Level.WARNING, "using an ordinary directory, since " + why));
    return problem.isEmpty();
  }

  /**
   * The command line that runs {@code command} in a world that shares {@code shared}.
   *
   * @param programs files of it that can be anywhere
   */
  List<String> inside(Path shared, List<Path> programs, List<String> command) {
    Set<Path> needed = new LinkedHashSet<>();
    needed.add(Path.of("").toAbsolutePath());
    needed.add(Path.of(System.getProperty("java.home")));
    needed.add(classes());
    needed.add(directory);
    programs.forEach(program -> needed.add(program.getParent()));
    return namespaces.inside(shared, needed, command);
  }

  /** Where the classes of the local network are. */
  static Path classes() {
    return Path.of(
        URI.create(
            EnclaveHost.class.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  CertificateAuthority authority() {
    return authority;
  }

  /** The port of 127.0.0.1 where the way out begins. */
  int egressPort() {
    return egress.url().getPort();
  }

  @Override
  public void close() {
    egress.close();
    provider.close();
  }

  /** By the shorter of its names: the address of a socket has little room. */
  private static UnixDomainSocketAddress socket(Path shared, String what) {
    Path file = shared.resolve(what + ".sock");
    Path relative = Path.of("").toAbsolutePath().relativize(file);
    Path shorter = relative.toString().length() < file.toString().length() ? relative : file;
    if (shorter.toString().length() > MAX_PATH_BYTES) {
      throw new DevnetException(
          "the name of " + file + " is too long for a socket: choose another directory");
    }
    return UnixDomainSocketAddress.of(shorter);
  }

  /** Writes an enclave's files for name resolution into {@code directory/etc}. */
  static Path makeShared(Path directory) {
    Path etc = Directories.make(directory.resolve("etc"));
    try {
      for (Map.Entry<String, String> file : ETC.entrySet()) {
        Files.writeString(etc.resolve(file.getKey()), file.getValue());
      }
      return directory;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write in " + directory, e);
    }
  }
}
