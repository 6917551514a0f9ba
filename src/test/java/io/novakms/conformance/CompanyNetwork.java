package io.novakms.conformance;

import io.novakms.devnet.CertificateAuthority;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Names, certificates and proxies in front of a node and its provider, all on loopback. The servers
 * listen on 127.0.0.5. Their ports refuse connections on 127.0.0.4, and are silent on 127.0.0.3.
 */
final class CompanyNetwork implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final int MORE_THAN_THE_BACKLOG = 4;
  private static final String HOSTS =
      """
      127.0.0.1 localhost
      127.0.0.5 kms.test chain.test proxy.test other.test
      127.0.0.4 two.test
      127.0.0.5 two.test
      127.0.0.3 slow.test
      127.0.0.5 slow.test
      127.0.0.4 dual.test
      ::1 dual.test
      """;
  private static final String WITH_OWN_NAMES =
      "for name in hosts nsswitch.conf; do mount --bind \"$0/$name\" /etc/$name || exit; done;"
          + " exec \"$@\"";

  private final Path directory;
  private final Client servers;
  private final Map<String, String> values = new HashMap<>();
  private final List<Closeable> sockets = new ArrayList<>();

  /** Starts the servers, and writes its files into {@code directory}. */
  CompanyNetwork(URI node, URI provider, Path directory) throws IOException {
    this.directory = directory;
    CertificateAuthority authority = CertificateAuthority.create(directory.resolve("ca.pem"));
    authority.writeTrustStore(trustStore());
    authority.issueToFront(
        directory, "kms.test", "chain.test", "proxy.test", "two.test", "slow.test", "dual.test");
    values.put("ca", authority.file().toString());
    values.put(
        "otherCa", CertificateAuthority.create(directory.resolve("other.pem")).file().toString());
    Files.writeString(directory.resolve("hosts"), HOSTS);
    Files.writeString(
        directory.resolve("nsswitch.conf"), "passwd: files\ngroup: files\nhosts: files\n");
    servers =
        new ClientProcess(
            ClientProcess.line(
                List.of("node", "src/test/node/company-network.mjs", node, provider, directory)));
    JsonNode ports = report().path("ports");
    for (Map.Entry<String, JsonNode> port : ports.properties()) {
      values.put(port.getKey(), port.getValue().asString());
      Socket refusing = new Socket();
      sockets.add(refusing);
      refusing.bind(new InetSocketAddress("127.0.0.4", port.getValue().asInt()));
    }
    silence(ports.path("https").asInt());
    refuseOnIpv6(ports.path("https").asInt());
  }

  /** Returns the company's authority as a store for {@code javax.net.ssl.trustStore}. */
  Path trustStore() {
    return directory.resolve("trust.jks");
  }

  boolean hasIpv6() {
    return !values.get("ipv6").equals("0");
  }

  /** Replaces the names in a text of the table. */
  String filled(String text) {
    String result = text;
    for (Map.Entry<String, String> value : values.entrySet()) {
      result = result.replace("{" + value.getKey() + "}", value.getValue());
    }
    return result;
  }

  /** Makes the provider and the proxies behave as {@code row} says. */
  void play(NetworkCase row) {
    ObjectNode plan = JsonNodeFactory.instance.objectNode();
    servers.ask(plan.put("node", filled(row.node())).put("proxy", row.proxyStatus()), PATIENCE);
  }

  /** Ends a row, and returns {@code proxied}, {@code isExposed} and {@code requestIds}. */
  JsonNode report() {
    return servers.ask(JsonNodeFactory.instance.objectNode(), PATIENCE);
  }

  /** Returns a command that knows only this network's names, and only {@code environment}. */
  List<String> inside(Map<String, String> environment, List<String> command) {
    return Stream.of(
            Stream.of("unshare", "--map-root-user", "--mount", "sh", "-c", WITH_OWN_NAMES),
            Stream.of(directory.toString(), "env", "-i", "RESOLV_MULTI=on"),
            Stream.of("PATH", "PYTHONPATH")
                .filter(name -> System.getenv(name) != null)
                .map(name -> name + "=" + System.getenv(name)),
            environment.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()),
            command.stream())
        .flatMap(words -> words)
        .toList();
  }

  /** Returns the shell's line that runs {@code words}, which must have no single quote. */
  @Override
  public void close() throws IOException {
    servers.close();
    for (Closeable socket : sockets) {
      socket.close();
    }
  }

  /** Linux drops attempts to connect while a listener's queue is full. */
  private void silence(int port) throws IOException {
    ServerSocket listener = new ServerSocket(port, 1, InetAddress.getByName("127.0.0.3"));
    sockets.add(listener);
    for (int i = 0; i < MORE_THAN_THE_BACKLOG; i++) {
      SocketChannel waiting = SocketChannel.open();
      sockets.add(waiting);
      waiting.configureBlocking(false);
      waiting.connect(listener.getLocalSocketAddress());
    }
  }

  private void refuseOnIpv6(int port) throws IOException {
    if (hasIpv6()) {
      Socket refusing = new Socket();
      sockets.add(refusing);
      refusing.bind(new InetSocketAddress("::1", port));
    }
  }
}
