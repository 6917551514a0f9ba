package io.novakms.devnet;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Imitates Capsule's runtime, the parent of an enclave's entry point. It connects the loopback
 * interface with the host's sockets in {@code /mnt}, and ends with the node.
 *
 * <p>As observed with Capsule 1.8.1, it does not raise its limit on open files, uses two for each
 * connection, and loses its API for good if none is left. It uses only the JDK, so that an image's
 * own Java can run it.
 */
final class EnclaveRuntime {
  private static final int NODE = 8000;
  private static final int EGRESS = 10_000;
  private static final int CAPSULE = 18_000;
  private static final int CHAIN = 18_545;

  private EnclaveRuntime() {}

  /**
   * Returns the command line that runs {@code entryPoint} under the runtime.
   *
   * @param authorities the PEM file with which the light client verifies its provider
   */
  static List<String> command(String java, Path authorities, List<String> entryPoint) {
    List<String> line = new ArrayList<>(List.of(java, "-XX:-MaxFDLimit"));
    line.addAll(List.of("-Xms16m", "-Xmx128m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    line.addAll(List.of("-cp", EnclaveHost.classes().toString(), EnclaveRuntime.class.getName()));
    line.add(authorities.toString());
    line.addAll(entryPoint);
    return line;
  }

  /** Takes the file of authorities, and then the entry point with its arguments. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Relay.start(socket("ingress"), () -> Relay.port(NODE));
    Relay.start(Relay.port(EGRESS), () -> socket("egress"));
    Relay.start(Relay.port(CAPSULE), () -> socket("capsule")).endWhenOutOfFiles();
    LightClient.start(CHAIN, EGRESS, Path.of(args[0]));

    ProcessBuilder entryPoint = new ProcessBuilder(List.of(args).subList(1, args.length));
    Map<String, String> environment = entryPoint.environment();
    environment.remove("HOME");
    for (String name : List.of("http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY")) {
      environment.put(name, "http://127.0.0.1:" + EGRESS + "/");
    }
    environment.put("no_proxy", "localhost,127.0.0.1");
    environment.put("NO_PROXY", "localhost,127.0.0.1");
    System.exit(entryPoint.inheritIO().start().waitFor());
  }

  private static UnixDomainSocketAddress socket(String name) {
    return UnixDomainSocketAddress.of("/mnt/" + name + ".sock");
  }
}
