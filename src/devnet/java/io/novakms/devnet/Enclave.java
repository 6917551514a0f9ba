package io.novakms.devnet;

import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;

/**
 * A world like that inside an AWS Nitro enclave of {@code nova-enclave-capsule}, for one node, and
 * what leads into it and out of it. On 127.0.0.1 the node finds the egress proxy, the Capsule API
 * and the chain there, and is started by {@code server-config/enclave/start.sh}, in a new working
 * directory each time. It ends without a signal, with everything in it.
 */
final class Enclave implements NodePlace {
  /** Where the platform's ingress expects the node. */
  private static final int NODE = 8000;

  private static final int EGRESS = 10_000;
  private static final int CAPSULE = 18_000;
  private static final int CHAIN = 18_545;

  private static final Path START =
      Path.of("server-config", "enclave", "start.sh").toAbsolutePath();

  private static final List<String> SMALL =
      List.of("-Xmx32m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

  /** What fits into a socket's address. */
  private static final int MAX_PATH_BYTES = 107;

  private final NodeLaunch launch;
  private final Path shared;
  private final EnclaveHost host;
  private final int port = FreePorts.next();
  private final List<Relay> relays;
  private final TlsFront front;

  /**
   * Opens the ways; they lead nowhere until something runs inside.
   *
   * @param shared the directory that is {@code /mnt} inside
   * @param capsule the port of 127.0.0.1 where the Capsule API is now
   */
  Enclave(NodeLaunch launch, Path shared, EnclaveHost host, IntSupplier capsule) {
    this.launch = launch;
    this.shared = shared;
    this.host = host;
    int published = FreePorts.next();
    this.relays =
        List.of(
            Relay.start(socket("egress"), () -> Relay.port(host.egressPort())),
            Relay.start(socket("chain"), () -> Relay.port(host.chainPort())),
            Relay.start(socket("capsule"), () -> Relay.port(capsule.getAsInt())),
            Relay.start(Relay.port(published), () -> socket("ingress")));
    this.front =
        TlsFront.start(
            port,
            host.authority().servingContext(List.of(registeredUrl().getHost(), "localhost")),
            published);
  }

  @Override
  public URI url() {
    return URI.create("https://localhost:" + port);
  }

  /** By a name that only the egress proxy knows. */
  @Override
  public URI registeredUrl() {
    return URI.create("https://" + launch.name() + ".test");
  }

  @Override
  public ProcessBuilder prepare() {
    Path work = launch.directory().resolve("work");
    Directories.delete(work);
    // Without archives it starts as in the image.
    Path server =
        launch.javaOptions().contains("-Xshare:off")
            ? PayaraMicroSetup.unpreparedJar()
            : PayaraMicroSetup.preparedJar(launch.war());
    List<Path> programs = List.of(server, launch.war());
    ProcessBuilder builder =
        new ProcessBuilder(host.inside(shared, programs, command(server)))
            .directory(Directories.make(work).toFile())
            .redirectOutput(ProcessBuilder.Redirect.appendTo(launch.log().toFile()))
            // Of the tool that makes the world; inside both ways are one.
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    Map<String, String> environment = builder.environment();
    environment.keySet().retainAll(List.of("PATH"));
    environment.put("HOME", "/");
    // Without a locale, Java cannot read its classes from a clone whose path is not ASCII.
    environment.put("LC_ALL", "C.UTF-8");
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    for (String name : List.of("http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY")) {
      environment.put(name, "http://127.0.0.1:" + EGRESS + "/");
    }
    environment.put("no_proxy", "localhost,127.0.0.1");
    environment.put("NO_PROXY", "localhost,127.0.0.1");
    environment.putAll(launch.settings());
    return builder;
  }

  @Override
  public boolean hearsSignals() {
    return false;
  }

  /** Kills the first process inside, which takes along all others; ours ends after them. */
  @Override
  public void kill(Process process) {
    List<ProcessHandle> inside = process.children().toList();
    inside.forEach(ProcessHandle::destroyForcibly);
    if (inside.isEmpty()) {
      process.destroyForcibly();
    }
  }

  @Override
  public void close() {
    front.close();
    relays.forEach(Relay::close);
  }

  private List<String> command(Path server) {
    List<String> command = new ArrayList<>(List.of(PayaraMicro.java()));
    command.addAll(SMALL);
    command.addAll(List.of("-cp", EnclaveHost.classes().toString(), EnclaveInit.class.getName()));
    command.add(EGRESS + "=/mnt/egress.sock");
    command.add(CAPSULE + "=/mnt/capsule.sock");
    command.add(CHAIN + "=/mnt/chain.sock");
    command.add("/mnt/ingress.sock=" + NODE);
    command.addAll(List.of("--", "sh", START.toString()));
    command.add(server.toString());
    command.add(launch.war().toString());
    // As every node of the local network: several of them share this machine.
    command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
    command.addAll(launch.javaOptions());
    return command;
  }

  /** By the shorter of its names: the address of a socket has little room. */
  private UnixDomainSocketAddress socket(String what) {
    Path file = shared.resolve(what + ".sock");
    Path relative = Path.of("").toAbsolutePath().relativize(file);
    Path shorter = relative.toString().length() < file.toString().length() ? relative : file;
    if (shorter.toString().length() > MAX_PATH_BYTES) {
      throw new DevnetException(
          "the name of " + file + " is too long for a socket: choose another directory");
    }
    return UnixDomainSocketAddress.of(shorter);
  }
}
