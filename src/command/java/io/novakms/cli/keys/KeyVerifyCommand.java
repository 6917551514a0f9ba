package io.novakms.cli.keys;

import static io.novakms.tool.Checks.parsed;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.PinnedClusterOptions;
import io.novakms.cli.Subcommand;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.policy.Policy;
import io.novakms.proof.AppKeyStatement;
import io.novakms.tool.OriginCheck;
import io.novakms.tool.ToolException;
import io.novakms.tool.UnnamedImage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Verifies a published key proof. */
@Command(
    name = "verify",
    description = {
      "Verify that a key belongs to an app, and explain its policy.",
      "It needs no wallet. The exit code is 1 if the proof is invalid, and 3 if too few members"
          + " respond to tell."
    },
    footer = {
      "  nova-kms key verify proof.json --app 2 --settings cluster.env",
      "  nova-kms key verify proof.json --app 2 --policy policy.json",
      "  nova-kms key verify proof.json --app 2 --measurement pcrs.json",
      "  nova-kms key verify proof.json --app 2 --cluster-key 0x... --min-generation 0"
    })
final class KeyVerifyCommand extends Subcommand {
  @Parameters(paramLabel = "FILE", description = "The published proof, or - for standard input.")
  private Path file;

  @Option(
      names = "--app",
      required = true,
      paramLabel = "ID",
      description =
          "The app that you expect. Every app can get proofs, so do not take its id from the file.")
  private AppId app;

  @Option(names = "--policy", paramLabel = "FILE", description = "Require a key with this policy.")
  private Path policyFile;

  @Option(
      names = "--min-generation",
      paramLabel = "N",
      description =
          "Accept keys from this generation of the master secret on. Default: only the latest,"
              + " because an older one may have been stolen. With a pinned cluster key, this option makes"
              + " the chain and the members unnecessary.")
  private Optional<Integer> minGeneration;

  @Option(
      names = "--measurement",
      paramLabel = "PCRS",
      description =
          "Require that an endorsing member proves this enclave image: PCR0:PCR1:PCR2, or a file"
              + " with the output of capsule-cli build. Repeat the option to accept several images.")
  private List<String> measurements = List.of();

  @Option(
      names = OriginCheck.IMAGES,
      paramLabel = "PCRS",
      description = OriginCheck.IMAGES_HELP + " Repeat the option for several images.")
  private List<String> originMeasurements = List.of();

  @Option(names = OriginCheck.WAIVER, description = OriginCheck.WAIVER_HELP)
  private boolean allowsUnprovenOrigin;

  @Option(
      names = "--root",
      paramLabel = "SHA256",
      description = "The root certificate of attestations, for emulated enclaves. Default: AWS's.")
  private Optional<String> root;

  @Mixin private PinnedClusterOptions cluster;

  @Override
  protected ExitCode run() {
    if (root.isPresent() && measurements.isEmpty()) {
      throw new ToolException("--root has no effect without --measurement");
    }
    if (!originMeasurements.isEmpty() && measurements.isEmpty()) {
      throw new ToolException(
          OriginCheck.IMAGES + " requires --measurement with the running image");
    }
    if (measurements.isEmpty()) {
      progress("Warning: " + UnnamedImage.PROOF.warningUnder(cluster.settings()) + ".");
    }
    PublishedKey key = PublishedKey.parse(input().json(file));
    AppKeyStatement statement = key.statement();
    PublishedKey.require(app.equals(statement.app()), "it is for app " + statement.app());
    if (policyFile != null) {
      Policy expected = Policy.parse(input().json(policyFile));
      PublishedKey.require(
          statement.policyHash().equals(Optional.of(expected.hash())),
          "the key does not have the policy in " + policyFile);
    }
    Optional<Wallet> pinned = cluster.checkedPin();
    pinned.ifPresent(clusterKey -> requireSigner(key, clusterKey));
    AcceptedGenerations generations = new AcceptedGenerations(minGeneration);
    Optional<String> tooOld = generations.objection(statement.generation());
    PublishedKey.require(tooOld.isEmpty(), tooOld.orElse(""));

    if (pinned.isPresent() && minGeneration.isEmpty() && measurements.isEmpty()) {
      requireProvider();
    }

    ObjectNode json = json(key);
    List<String> grounds = new ArrayList<>();
    pinned.ifPresent(clusterKey -> grounds.add(cluster.describePin() + " signed it"));
    // With a pin, only the latest generation and the image are left for the members to tell.
    if (pinned.isEmpty() || minGeneration.isEmpty() || !measurements.isEmpty()) {
      grounds.addAll(askMembers(key, generations, json));
    }
    output().result(json, () -> print(key, grounds, json));
    return ExitCode.OK;
  }

  private void print(PublishedKey key, List<String> grounds, JsonNode json) {
    output().line("The proof is valid: " + String.join(", and ", grounds) + ".");
    key.describe(output());
    if (json.has("origin")) {
      output().line("Origin of the master secret: " + json.get("origin").asString("") + ".");
    }
  }

  /** A user who has a pin and no settings probably wants to verify without a network. */
  private void requireProvider() {
    try {
      cluster.settings().providers();
    } catch (ToolException e) {
      throw new ToolException(
          e.getMessage()
              + ". To verify with the pin alone, name the oldest generation to accept, as in"
              + " --min-generation 0");
    }
  }

  private static void requireSigner(PublishedKey key, Wallet clusterKey) {
    PublishedKey.require(
        key.signer().equals(clusterKey),
        ("it is signed by %s, not by the pinned cluster key %s. After a rotation, get the new"
                + " cluster key from a source that you trust")
            .formatted(key.signer(), clusterKey));
  }

  /** Returns the reasons to accept the proof, and adds what the members said to {@code json}. */
  private List<String> askMembers(
      PublishedKey key, AcceptedGenerations generations, ObjectNode json) {
    Optional<ImageRequirement> image =
        measurements.isEmpty() ? Optional.empty() : Optional.of(requiredImage());
    Endorsements endorsements;
    try (ClusterNodes nodes = new ClusterNodes(cluster)) {
      endorsements = Endorsements.verify(key, generations, cluster, nodes);
    }
    json.put("latest_generation", endorsements.latestGeneration())
        .put("endorsements", endorsements.supporters().size())
        .put("members", endorsements.members());
    if (image.isEmpty()) {
      return List.of(endorsements.toString());
    }
    ImageRequirement.Witness witness = image.get().findAmong(endorsements);
    json.put("attested_node", witness.node().wallet().address())
        .put("measurement", witness.image().toString());
    OriginCheck.Finding origin = image.get().originOf(key, endorsements);
    json.put("origin_proven", origin.isProven()).put("origin", origin.text());
    if (!origin.isProven() && !allowsUnprovenOrigin) {
      String reason = "the master secret's origin is " + origin.text() + ".\n" + OriginCheck.ADVICE;
      throw origin.isUndecided() ? Endorsements.undecided(reason) : PublishedKey.invalid(reason);
    }
    return List.of(endorsements.toString(), "the endorser " + witness.node() + " proves the image");
  }

  private ImageRequirement requiredImage() {
    String origin = originMeasurements.isEmpty() ? "" : ", " + OriginCheck.IMAGES;
    return parsed(
        "--measurement" + origin + " or --root is invalid",
        () ->
            ImageRequirement.parse(measurements, originMeasurements, root, cluster.authorities()));
  }

  /** Contains only what was verified, and no other member of the file. */
  private static ObjectNode json(PublishedKey key) {
    AppKeyStatement statement = key.statement();
    ObjectNode json =
        Output.object()
            .put("valid", true)
            .put("app_id", statement.app().value())
            .put("key", statement.name())
            .put("algorithm", statement.algorithm().word())
            .put("public_key", statement.publicKey())
            .put("generation", statement.generation())
            .put("cluster_key", key.signer().address());
    key.address().ifPresent(address -> json.put("address", address.address()));
    statement.policyHash().ifPresent(hash -> json.put("policy_hash", hash.toString()));
    key.policy().ifPresent(policy -> json.set("policy", policy.json()));
    return json;
  }
}
