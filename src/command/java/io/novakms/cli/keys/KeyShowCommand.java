package io.novakms.cli.keys;

import io.novakms.caller.ClusterCaller;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.PinnedClusterOptions;
import io.novakms.cli.Subcommand;
import io.novakms.cli.WalletOptions;
import io.novakms.crypto.SigningAlgorithm;
import io.novakms.model.AppId;
import io.novakms.policy.Budget;
import io.novakms.policy.Policy;
import io.novakms.proof.AppKeyStatement;
import io.novakms.tool.ToolException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Fetches the proof of a signing key for an app's admin, and verifies it. */
@Command(
    name = "show",
    description = {
      "Show an app's signing key, after verifying its proof, and its budgets' usage.",
      "Your wallet must be an admin of the app, which needs no running instance. With --json, the"
          + " output is the proof to publish."
    },
    footer = {
      "  nova-kms key show treasury --app 2 --key owner.json",
      "  nova-kms key show treasury --app 2 --policy policy.json --json > proof.json",
      "  nova-kms key show release --app 2 --algorithm ml-dsa-87 --pem > release.pem"
    })
final class KeyShowCommand extends Subcommand {
  @Parameters(paramLabel = "NAME", description = "The name of the signing key.")
  private String name;

  @Option(names = "--app", paramLabel = "ID", required = true, description = "The app's id.")
  private AppId app;

  @Option(
      names = "--algorithm",
      paramLabel = "NAME",
      converter = AlgorithmName.class,
      description = SigningAlgorithm.WORDS + ". Default: secp256k1.")
  private SigningAlgorithm algorithm = SigningAlgorithm.SECP256K1;

  @Option(names = "--policy", paramLabel = "FILE", description = "The key's policy.")
  private Path policyFile;

  @Option(
      names = "--pem",
      description = "Print only the public key, as PEM for OpenSSL and others.")
  private boolean isPem;

  @Mixin private GenerationOption generationOption;
  @Mixin private PinnedClusterOptions cluster;
  @Mixin private WalletOptions wallet;

  /** Reads an algorithm's name on the wire, in any case. */
  static final class AlgorithmName implements ITypeConverter<SigningAlgorithm> {
    @Override
    public SigningAlgorithm convert(String name) {
      return SigningAlgorithm.of(name.toLowerCase(Locale.ROOT))
          .orElseThrow(() -> new TypeConversionException("it must be " + SigningAlgorithm.WORDS));
    }
  }

  @Override
  protected ExitCode run() {
    if (isPem && output().isJson()) {
      throw new ToolException("--pem prints the key, and --json its proof. Choose one of them");
    }
    GenerationOption.Choice generation = generationOption.choice();
    Optional<Policy> policy =
        Optional.ofNullable(policyFile).map(path -> Policy.parse(input().json(path)));
    ObjectNode request =
        Output.object().put("key", name).put("algorithm", algorithm.word()).put("proof", true);
    policy.ifPresent(given -> request.set("policy", given.json()));
    try (ClusterNodes nodes = new ClusterNodes(cluster, cluster.checkedPin())) {
      ClusterCaller caller = nodes.asPerson(wallet.load());
      String route = "/apps/" + app + "/public-key";
      JsonNode response = caller.post(route, generation.addTo(request));
      PublishedKey key = PublishedKey.parse(response);
      PublishedKey.require(
          isRequested(key.statement(), policy, generation.value()), "the node proved another key");
      long latest =
          Endorsements.verify(key, new AcceptedGenerations(Optional.of(0)), cluster, nodes)
              .latestGeneration();
      if (generation.value() < latest) {
        progress(
            "Warning: the master secret was rotated, and verifiers reject this key by default."
                + " The latest key is that of --generation "
                + latest
                + ".");
      }
      if (isPem) {
        output().verbatim(PublicKeyPem.of(key.statement()));
        return ExitCode.OK;
      }
      ObjectNode usage =
          generation.addTo(request.deepCopy().put("proof", false).put("usage", true));
      output()
          .result(
              response.asObject().deepCopy().without("bound"),
              () -> {
                key.describe(output());
                List<Budget> budgets = policy.map(Policy::budgets).orElse(List.of());
                KeyUsage.print(output(), budgets, () -> caller.post(route, usage));
              });
    }
    return ExitCode.OK;
  }

  private boolean isRequested(AppKeyStatement statement, Optional<Policy> policy, int generation) {
    return statement.app().equals(app)
        && statement.name().equals(name)
        && statement.algorithm() == algorithm
        && statement.generation() == generation
        && statement.policyHash().equals(policy.map(Policy::hash));
  }
}
