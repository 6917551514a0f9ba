package io.novakms.cli.setup;

import static io.novakms.tool.Checks.require;

import io.novakms.cli.ClusterOptions;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.Subcommand;
import io.novakms.config.KmsConfig;
import io.novakms.config.MemoryFileSystem;
import io.novakms.config.TextFile;
import io.novakms.config.TypedText;
import io.novakms.node.Finding;
import io.novakms.safety.ProviderRules;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms init}. */
@Command(
    name = "init",
    description = {
      "Create a node's directory, with its settings, keys and TLS key store.",
      "Several directories get consecutive ports, for a cluster on one machine.",
      "Except with --dev-ca on a development chain, it needs --set KMS_CUSTODIANS and"
          + " KMS_CUSTODY_THRESHOLD, or KMS_CUSTODIANS=none.",
      "It measures the time between the chain's blocks, and chooses the tick, the confirmations and"
          + " the maximum age of a block from it. --set overrides each choice.",
      "It warns if the chain makes no empty blocks, or lacks the contracts."
    },
    footer = {
      "  nova-kms init node-1 node-2 node-3 --settings cluster.env --dev-ca ca",
      "  nova-kms init /var/lib/nova-kms --settings cluster.env --host kms-1.example.com \\",
      "      --port 443 --cert fullchain.pem --cert-key privkey.pem \\",
      "      --set KMS_CUSTODIANS=LINES --set KMS_CUSTODY_THRESHOLD=2"
    })
public final class InitCommand extends Subcommand {
  private static final int MAX_PORT = 65_535;
  private static final int MAX_CA_BYTES = 1 << 20;

  @Parameters(arity = "1..*", paramLabel = "DIR", description = "A new or empty directory.")
  private List<Path> directories;

  @Option(
      names = "--host",
      paramLabel = "NAME",
      defaultValue = "localhost",
      description = "The name or address at which others reach it. Default: ${DEFAULT-VALUE}.")
  private String host;

  @Option(
      names = "--port",
      paramLabel = "N",
      defaultValue = "9441",
      description = "The HTTPS port. Default: ${DEFAULT-VALUE}.")
  private int port;

  @Option(
      names = "--health-port",
      paramLabel = "N",
      defaultValue = "8081",
      description = "The loopback port for health probes. Default: ${DEFAULT-VALUE}.")
  private int healthPort;

  @ArgGroup(multiplicity = "1")
  private Tls tls;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "Add a setting, such as KMS_OPERATORS. May be repeated.")
  private Map<String, String> chosen = new LinkedHashMap<>();

  @Mixin private ClusterOptions cluster;

  /** Where the node's certificate comes from. */
  static final class Tls {
    @Option(
        names = "--dev-ca",
        paramLabel = "DIR",
        description =
            "Issue the certificate from the development CA in this directory, which is created if"
                + " needed. Also allows peers at private addresses.")
    private Path developmentCa;

    @ArgGroup(exclusive = false)
    private Certificate existing;
  }

  /** A certificate that the user already has. */
  static final class Certificate {
    @Option(
        names = "--cert",
        paramLabel = "FILE",
        required = true,
        description = "Use this certificate chain, in PEM.")
    private Path chain;

    @Option(
        names = "--cert-key",
        paramLabel = "FILE",
        required = true,
        description = "Its private key, in PEM.")
    private Path key;
  }

  @Override
  protected ExitCode run() {
    Optional<String> trusted =
        cluster
            .authorities()
            .map(file -> ToolFiles.read(file, MAX_CA_BYTES, "certificates"))
            .map(TextFile::decodeLeniently);
    // The first plan checks the user's settings before the chain is asked.
    KmsConfig own = plan(trusted.isPresent(), Map.of()).get(0).config();
    if (tls.developmentCa == null) {
      requireCustodians(own, "");
    }
    ChainSurvey chain =
        ChainSurvey.of(own.chain().urls(), own.chain(), cluster.authorities(), output());
    if (!chain.hasDevelopmentId()) {
      requireCustodians(
          own,
          ". --dev-ca does without them only if a provider reports a development chain (id 31337"
              + " or 1337)"
              + chain.failure().map(why -> ": " + why).orElse(""));
    }
    requireStatedProviders(chain, own);
    Map<String, String> derived = new LinkedHashMap<>(chain.settings(own, hasOwnPace(chosen)));
    boolean isTrialInMemory =
        tls.developmentCa != null
            && chain.hasDevelopmentId()
            && directories.stream().anyMatch(MemoryFileSystem::holds);
    if (isTrialInMemory) {
      derived.put("KMS_ALLOW_TMPFS", "true");
      progress("This trial is in memory (tmpfs), and is lost when the machine stops.");
    }
    List<NodeDirectory> nodes = plan(trusted.isPresent(), derived);
    chain.requireRemovalsToCount(nodes.getFirst().config().chain());
    Optional<TlsIdentity> existing =
        Optional.ofNullable(tls.existing)
            .map(files -> TlsIdentity.read(files.chain, files.key).requireVerifiable());
    Optional<DevelopmentCa> ca = Optional.ofNullable(tls.developmentCa).map(DevelopmentCa::in);
    String authorities =
        Stream.concat(ca.map(DevelopmentCa::certificatePem).stream(), trusted.stream())
            .distinct()
            .collect(Collectors.joining("\n"));

    ObjectNode result = Output.object();
    ArrayNode created = result.putArray("nodes");
    List<List<String>> rows = new ArrayList<>(List.of(List.of("DIRECTORY", "URL", "WALLET")));
    for (NodeDirectory node : nodes) {
      IdentityFile identity =
          node.write(
              existing.orElseGet(() -> ca.orElseThrow().issue(bareHost())),
              Optional.of(authorities).filter(pem -> !pem.isEmpty()));
      created.add(identity.json().put("directory", node.path().toString()));
      String url = identity.url().orElseThrow().toString();
      rows.add(List.of(node.path().toString(), url, identity.wallet().address()));
    }
    result.set("chain", chain.json(nodes.get(0).config()));
    List<Finding> findings = chain.findings(nodes.get(0).config());
    result.putArray("findings").addAll(findings.stream().map(Finding::json).toList());
    output().result(result, () -> output().table(rows));
    chain.report(nodes.get(0).config()).forEach(this::progress);
    nodes.get(0).warnings().forEach(this::progress);
    findings.stream().map(InitCommand::warning).forEach(this::progress);
    progress(
        "keys.p12 and node.env are the node's identity. Once it is registered, anyone who has both can fetch the master secret, so keep a copy only where that secret would be safe.");
    progress("Next: nova-kms registry register --identity DIR, then nova-kms server DIR");
    progress("Before going live: nova-kms cluster check");
    return ExitCode.OK;
  }

  private void requireCustodians(KmsConfig config, String note) {
    boolean isDeclined = TypedText.isNone(chosen.getOrDefault("KMS_CUSTODIANS", ""));
    require(
        config.secret().custody().isOn() || isDeclined,
        "The node needs custodians, because without them no backup can be read once the nodes are"
            + " lost. Add --set KMS_CUSTODIANS=LINES --set KMS_CUSTODY_THRESHOLD=N (see"
            + " docs/guide/custody.md), or --set KMS_CUSTODIANS=none to do without"
            + note);
  }

  /** Refuses the providers with which a node would stay closed on the surveyed chain. */
  static void requireStatedProviders(ChainSurvey chain, KmsConfig config) {
    Optional<String> refusal = ProviderRules.refusalOnPublicChain(config);
    if (refusal.isPresent() && chain.failure().isEmpty() && !chain.hasDevelopmentId()) {
      throw new ToolException(refusal.get() + ". Add a setting with --set");
    }
  }

  /** Returns the line that warns about an unsafe setting. */
  static String warning(Finding finding) {
    return "Warning (%s): %s %s %s"
        .formatted(finding.code(), finding.summary(), finding.consequence(), finding.nextStep());
  }

  /** Returns whether the user has chosen the tick, or a lease that a longer tick could exceed. */
  static boolean hasOwnPace(Map<String, String> chosen) {
    return Stream.of(ChainTiming.TICK, "KMS_GATE_LEASE_SECONDS").anyMatch(chosen::containsKey);
  }

  /** Checks all directories before the first is written. */
  private List<NodeDirectory> plan(boolean trustsOwnAuthorities, Map<String, String> derived) {
    int count = directories.size();
    if (directories.stream().map(dir -> dir.toAbsolutePath().normalize()).distinct().count()
        < count) {
      throw new ToolException("Each node needs a directory of its own");
    }
    if (Math.min(port, healthPort) < 1
        || Math.max(port, healthPort) > MAX_PORT - count + 1
        || Math.abs(port - healthPort) < count) {
      throw new ToolException("The HTTPS and health ports must all differ, from 1 to " + MAX_PORT);
    }
    Map<String, String> settings = cluster.settings().ofNodes();
    if (tls.developmentCa != null || trustsOwnAuthorities) {
      settings.put("KMS_CA_FILE", DevelopmentCa.CERTIFICATE);
    }
    if (tls.developmentCa != null) {
      settings.put("KMS_ALLOW_PRIVATE_PEERS", "true");
    }
    settings.putAll(derived);
    settings.putAll(chosen);
    // requireCustodians decides whether the node may do without.
    if (TypedText.unquoted(settings.getOrDefault("KMS_CUSTODIANS", "")).isEmpty()) {
      settings.put("KMS_CUSTODIANS", "none");
    }
    List<NodeDirectory> nodes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Map<String, String> own = withOwnPorts(settings, i);
      nodes.add(new NodeDirectory(directories.get(i), url(port + i), healthPort + i, own));
    }
    return nodes;
  }

  /** Returns the settings of the node at {@code index}, with the ports of --set counted up. */
  private static Map<String, String> withOwnPorts(Map<String, String> settings, int index) {
    Map<String, String> own = new LinkedHashMap<>(settings);
    for (String name : List.of("HEALTH_PORT", "HTTP_PORT", "JMX_PORT")) {
      String first = TypedText.unquoted(own.getOrDefault(name, ""));
      // A port of 0 turns the listener off.
      if (index > 0 && first.matches("[1-9][0-9]{0,4}")) {
        int port = Integer.parseInt(first) + index;
        require(port <= MAX_PORT, name + " leaves too few ports up to " + MAX_PORT);
        own.put(name, Integer.toString(port));
      }
    }
    return own;
  }

  private URI url(int httpsPort) {
    try {
      URI url = new URI("https", null, bareHost(), httpsPort, null, null, null);
      if (url.getPort() == httpsPort && url.getRawUserInfo() == null) {
        return url;
      }
    } catch (URISyntaxException e) {
      // Reported below.
    }
    throw new ToolException(
        "--host must be a DNS name or an IP address, without https:// or a port");
  }

  /** Returns the host without the brackets of an IPv6 address. */
  private String bareHost() {
    return TypedText.unquoted(host).replaceAll("^\\[|]$", "");
  }
}
