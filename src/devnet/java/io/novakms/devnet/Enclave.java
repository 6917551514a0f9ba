package io.novakms.devnet;

import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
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
  private static final String DATA_DIR = "KMS_DATA_DIR";

  private final NodeLaunch launch;
  private final Path scripts;
  private final Path shared;
  private final EnclaveHost host;
  private final int port = FreePorts.next();
  private final List<Relay> relays;
  private final TlsFront front;

  /**
   * Opens the ways; they lead nowhere until something runs inside.
   *
   * @param serverConfig the {@code server-config} of the node's release
   * @param shared the directory that is {@code /mnt} inside
   * @param capsule the port of 127.0.0.1 where the Capsule API is now
   */
  Enclave(
      NodeLaunch launch, Path serverConfig, Path shared, EnclaveHost host, IntSupplier capsule) {
    this.launch = launch;
    this.scripts = serverConfig.resolve("enclave").toAbsolutePath();
    this.shared = shared;
    this.host = host;
    int published = FreePorts.next();
    this.relays = host.connect(shared, capsule, published);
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
    List<String> command =
        EnclaveRuntime.command(PayaraMicro.java(), host.authority().file(), entryPoint(server));
    Map<String, String> settings = new HashMap<>(launch.settings());
    String data = settings.getOrDefault(DATA_DIR, "none");
    if (!data.isEmpty() && !data.equals("none") && host.canMount(shared)) {
      command = CapsuleMount.before(Directories.make(work.resolve(data)), command);
      settings.put(DATA_DIR, CapsuleMount.PATH);
    }
    ProcessBuilder builder =
        new ProcessBuilder(host.inside(shared, programs, command))
            .directory(Directories.make(work).toFile())
            .redirectOutput(ProcessBuilder.Redirect.appendTo(launch.log().toFile()))
            // Of the tool that makes the world; inside both ways are one.
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    Map<String, String> environment = builder.environment();
    environment.keySet().retainAll(List.of("PATH"));
    // Without a locale, Java cannot read its classes from a clone whose path is not ASCII.
    environment.put("LC_ALL", "C.UTF-8");
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.putAll(settings);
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

  private List<String> entryPoint(Path server) {
    List<String> command = new ArrayList<>(List.of("sh", scripts.resolve("limits.sh").toString()));
    command.addAll(List.of("sh", scripts.resolve("start.sh").toString()));
    command.add(server.toString());
    command.add(launch.war().toString());
    // As every node of the local network: several of them share this machine.
    command.addAll(List.of("-Xmx256m", "-XX:TieredStopAtLevel=1"));
    command.addAll(launch.javaOptions());
    return command;
  }
}
