package io.novakms.devnet;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Tells the user where the parts of a running devnet are, and what to try next. */
final class Directions {
  private final Devnet devnet;
  private final List<String> lines = new ArrayList<>();

  private Directions(Devnet devnet) {
    this.devnet = devnet;
  }

  /** Returns the lines to print for {@code devnet}, which has at least one node. */
  static List<String> of(Devnet devnet) {
    Directions directions = new Directions(devnet);
    directions.addAddresses();
    directions.addNextSteps();
    return directions.lines;
  }

  /** Returns {@code file} as a user would type it in the working directory. */
  static String shown(Path file) {
    Path here = Path.of("").toAbsolutePath();
    return (file.startsWith(here) ? here.relativize(file) : file).toString();
  }

  private void addAddresses() {
    String label = "nodes' pages";
    for (DevnetNode node : devnet.nodes()) {
      add(label, node.consoleUrl() + "  " + node.name());
      label = "";
    }
    add("", "a browser warns of the certificate, unless it trusts " + authority());
    for (DevnetNode node : devnet.nodes()) {
      node.adminConsole().ifPresent(console -> addConsole(node, console));
    }
    if (devnet.egressProxy().isPresent()) {
      List<String> urls =
          devnet.nodes().stream().map(node -> node.process().registeredUrl().toString()).toList();
      add("in the registry", String.join(", ", urls) + ", which the nodes' egress proxy knows");
    }
    add("chain (JSON-RPC)", devnet.chain().rpc().url().toString());
    add("all addresses and keys", shown(devnet.file()));
    add("logs", shown(devnet.file().resolveSibling("node-*").resolve("node.log")));
  }

  private void addConsole(DevnetNode node, AdminConsole console) {
    add("server's console", console.url() + "  " + node.name());
    add("", "user " + console.user() + ", password " + console.password());
  }

  private void addNextSteps() {
    lines.add("");
    add("try", "curl --cacert " + authority() + " " + devnet.nodes().get(0).url() + "/status");
    ClientSettingsFile.write(devnet)
        .ifPresent(file -> add("run your own app", "with the settings in " + shown(file)));
    add("stop everything", "Ctrl-C");
  }

  private String authority() {
    return shown(devnet.certificateAuthority().file());
  }

  private void add(String label, String text) {
    lines.add("  " + label + " ".repeat(25 - label.length()) + text);
  }
}
