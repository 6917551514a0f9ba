package io.novakms.cli.setup;

import io.novakms.cli.ClusterOptions;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.RunnableJar;
import io.novakms.cli.Subcommand;
import io.novakms.config.KmsConfig;
import io.novakms.config.TypedText;
import io.novakms.node.Finding;
import io.novakms.tool.ToolException;
import io.novakms.tool.ToolFiles;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms init-kubernetes}. */
@Command(
    name = "init-kubernetes",
    description = {
      "Create a kustomization for three nodes with journals and nightly backups.",
      "It includes their settings, a TLS certificate, and wallets for an operator and the backup"
          + " job. Nothing is sent to Kubernetes. See docs/guide/kubernetes.md."
    },
    footer = {
      "  nova-kms init-kubernetes kms --images registry.example.com/kms \\",
      "      --custodians custodians.txt --threshold 2"
    })
public final class InitKubernetesCommand extends Subcommand {
  private static final int MAX_FILE_BYTES = 1 << 20;

  @Parameters(paramLabel = "DIR", description = "A new or empty directory.")
  private Path directory;

  @Option(
      names = "--images",
      paramLabel = "PREFIX",
      required = true,
      description = "Where you pushed the images PREFIX/nova-kms and PREFIX/nova-kms-command.")
  private String images;

  @Option(
      names = "--custodians",
      paramLabel = "FILE",
      required = true,
      description = "A file with the line that 'custodian new-key' printed for each custodian.")
  private Path custodians;

  @Option(
      names = "--threshold",
      paramLabel = "N",
      required = true,
      description = "How many custodians can recover the master secret together.")
  private int threshold;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description =
          "Add a setting. May be repeated. With KMS_OPERATORS, no operator's wallet is created.")
  private Map<String, String> chosen = new LinkedHashMap<>();

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "A file with the password for the operator's new wallet, or - for standard input."
              + " Default: KMS_OWNER_PASSWORD, else a prompt.")
  private Path passwordFile;

  @Option(
      names = "--manifests",
      paramLabel = "DIR",
      description = "The directory server-config/kubernetes. Default: that of this release.")
  private Path manifests;

  @Mixin private ClusterOptions cluster;

  @Override
  protected ExitCode run() {
    if (manifests == null && RunnableJar.file().isPresent()) {
      throw new ToolException("The runnable jar has no manifests. Name them with --manifests DIR");
    }
    Path source = manifests == null ? Installation.serverConfig("kubernetes") : manifests;
    KubernetesDirectory target = new KubernetesDirectory(directory, source, images);
    Map<String, String> own = cluster.settings().ofNodes();
    own.put("KMS_CUSTODIANS", custodianList());
    own.put("KMS_CUSTODY_THRESHOLD", Integer.toString(threshold));
    own.putAll(chosen);
    PodSettings settings = new PodSettings(target.defaults(), own).withDirectMembers();

    KmsConfig config = settings.config();
    // With --set NODE_URL, the pods may use a provider that this machine can't reach.
    ChainSurvey chain =
        ChainSurvey.of(
                cluster.settings().providers(), config.chain(), cluster.authorities(), output())
            .forProviders(config.chain().urls());
    InitCommand.requireStatedProviders(chain, config);
    settings = settings.orElse(chain.settings(config, InitCommand.hasOwnPace(chosen)));
    chain.requireRemovalsToCount(settings.config().chain());
    Optional<char[]> password =
        settings.has(PodSettings.OPERATORS)
            ? Optional.empty()
            : Optional.of(
                input().newPassword(Optional.ofNullable(passwordFile), "KMS_OWNER_PASSWORD"));
    String trusted = cluster.authorities().map(TlsIdentity::certificatesIn).orElse("");

    settings = target.write(settings, password, trusted);

    String operators = settings.get(PodSettings.OPERATORS);
    ObjectNode result = Output.object().put("directory", directory.toString());
    result.put("operators", operators);

    result.put("backup_operators", settings.get(PodSettings.BACKUP_OPERATORS));
    // Pods always have private addresses.
    List<Finding> findings =
        chain.findings(settings.config()).stream()
            .filter(finding -> !finding.code().equals("private_peers"))
            .toList();
    result.putArray("findings").addAll(findings.stream().map(Finding::json).toList());
    output().result(result, "Created " + directory + " for the operators " + operators + ".");
    findings.stream().map(InitCommand::warning).forEach(this::progress);
    chain.report(settings.config()).forEach(this::progress);
    settings.warnings().forEach(this::progress);
    progress("Keep a private copy of " + directory + ": a recovery needs it.");
    Path permanent = directory.resolve("permanent");
    progress("Next: kubectl create -f " + permanent + ", then kubectl apply -k " + directory);
    return ExitCode.OK;
  }

  private String custodianList() {
    String list =
        ToolFiles.readText(custodians, MAX_FILE_BYTES, "a list of custodians")
            .lines()
            .map(line -> TypedText.unquoted(line).replaceFirst(",$", ""))
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .collect(Collectors.joining(","));
    if (list.isEmpty() || list.contains("PRIVATE KEY")) {
      throw new ToolException(
          custodians + " must contain the lines that 'nova-kms custodian new-key' printed");
    }
    return list;
  }
}
