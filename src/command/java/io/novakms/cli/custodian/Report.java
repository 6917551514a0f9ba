package io.novakms.cli.custodian;

import io.novakms.model.Custodian;
import io.novakms.secret.custody.CustodyEntry;
import io.novakms.secret.custody.CustodyFile;
import java.io.PrintStream;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Shows what a custodian should see, a line for each fact. */
final class Report {
  private static final String LINE = "%-10s %s%n";

  private final PrintStream out;
  private final ObjectNode json = JsonNodeFactory.instance.objectNode();
  private String lastName = "";

  /** Shows it on {@code out}. */
  Report(PrintStream out) {
    this.out = out;
  }

  /** Shows one fact. */
  void line(String name, Object value) {
    out.printf(LINE, name, value);
    if (name.isEmpty()) {
      json.put(lastName + "_detail", value.toString());
    } else {
      lastName = name.replace(' ', '_');
      json.put(lastName, value.toString());
    }
  }

  /** Returns the same facts as JSON. A line without a name is the detail of the one before it. */
  ObjectNode json() {
    return json;
  }

  /**
   * Shows {@code file}.
   *
   * @param registry what the chain says; empty where it was not asked
   */
  void file(CustodyFile file, Optional<Registry> registry) {
    line("file", file.digest());
    line("made", file.createdAt());
    line("chain", file.cluster().chainId() + ", KMS app " + file.cluster().kmsAppId());
    line("contracts", "KMSRegistry " + file.cluster().kmsRegistry());
    line("", "NovaAppRegistry " + file.cluster().appRegistry());
    line("secret", file.cluster().secretHash() + registry.map(r -> hash(file, r)).orElse(""));
    line("generation", file.generation());
    line("signed by", file.signer() + registry.map(r -> signer(file, r)).orElse(""));
    line("threshold", file.threshold() + " of " + file.entries().size() + " shares");
    for (CustodyEntry entry : file.entries()) {
      Custodian custodian = entry.custodian();
      String key =
          custodian.hybridKey().isPresent() ? "(a hybrid key)" : custodian.publicKey().hex();
      line("share " + entry.index(), custodian.name() + " " + key);
      line("", "fingerprint " + Fingerprints.describe(custodian));
    }
  }

  /** Shows the settings with which a node accepts the shares of {@code file}, as lines to copy. */
  void settings(CustodyFile file) {
    ObjectNode settings =
        json.putObject("settings")
            .put("NOVA_APP_REGISTRY_ADDRESS", file.cluster().appRegistry().address())
            .put("KMS_REGISTRY_ADDRESS", file.cluster().kmsRegistry().address())
            .put("KMS_APP_ID", file.cluster().kmsAppId().toString())
            .put("KMS_CUSTODY_THRESHOLD", Integer.toString(file.threshold()))
            .put(
                "KMS_CUSTODIANS",
                file.entries().stream()
                    .map(entry -> entry.custodian().toString())
                    .collect(Collectors.joining(",")));
    if (file.entries().stream().anyMatch(entry -> entry.custodian().hybridKey().isEmpty())) {
      settings.put("KMS_POST_QUANTUM", "prefer");
    }
    out.println();
    out.println(
        "A node needs these settings to accept the shares. It will make new shares for these");
    out.println("keys, so first confirm the threshold and every fingerprint with the custodians.");
    settings.forEachEntry((name, value) -> out.println(name + "=" + value.asString("")));
  }

  private static String hash(CustodyFile file, Registry registry) {
    return registry.hasHashOf(file.cluster())
        ? " (matches the chain)"
        : " (does NOT match the chain)";
  }

  private static String signer(CustodyFile file, Registry registry) {
    return registry.node(file.signer()).isPresent()
        ? " (a node that the registry vouches for)"
        : " (NOT a node that the registry vouches for now: a node that is gone, or a forgery)";
  }
}
