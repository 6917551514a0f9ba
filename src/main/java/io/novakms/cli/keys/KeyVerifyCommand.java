package io.novakms.cli.keys;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.Subcommand;
import io.novakms.model.AppId;
import io.novakms.policy.Policy;
import io.novakms.proof.AppKeyStatement;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Verifies a published key proof. */
@Command(
    name = "verify",
    description = {
      "Verify that a key belongs to an app, and explain its policy.",
      "It needs no wallet. The exit code is 1 if the proof is invalid, and 3 if too few members"
          + " respond to tell."
    },
    footer = {
      "  nova-kms key verify proof.json --settings cluster.env",
      "  nova-kms key verify proof.json --app 2 --policy policy.json"
    })
final class KeyVerifyCommand extends Subcommand {
  @Parameters(paramLabel = "FILE", description = "The published proof, or - for standard input.")
  private Path file;

  @Option(names = "--app", paramLabel = "ID", description = "Require a key of this app.")
  private AppId app;

  @Option(names = "--policy", paramLabel = "FILE", description = "Require a key with this policy.")
  private Path policyFile;

  @Option(
      names = "--min-generation",
      paramLabel = "N",
      description =
          "Accept keys from this generation of the master secret on. Default: only the latest,"
              + " because an older one may have been stolen.")
  private Integer minGeneration;

  @Mixin private ClusterOptions cluster;

  @Override
  protected ExitCode run() {
    PublishedKey key = PublishedKey.parse(JsonFile.read(input(), file));
    AppKeyStatement statement = key.statement();
    PublishedKey.require(
        app == null || app.equals(statement.app()), "it is for app " + statement.app());
    if (policyFile != null) {
      Policy expected = Policy.parse(JsonFile.read(input(), policyFile));
      PublishedKey.require(
          statement.policyHash().equals(Optional.of(expected.hash())),
          "the key does not have the policy in " + policyFile);
    }
    Endorsements endorsements;
    try (ClusterNodes nodes = new ClusterNodes(cluster)) {
      endorsements = ProofVerifier.verify(key, cluster, nodes);
    }
    requireGeneration(statement.generation(), endorsements.latestGeneration());
    output()
        .result(
            json(key, endorsements),
            () -> {
              output().line("The proof is valid: " + endorsements + ".");
              key.describe(output());
            });
    return ExitCode.OK;
  }

  private void requireGeneration(long generation, long latest) {
    if (minGeneration != null) {
      PublishedKey.require(
          generation >= minGeneration,
          "the key is of generation " + generation + ", and --min-generation is " + minGeneration);
    } else {
      PublishedKey.require(
          generation == latest,
          String.format(
              Locale.ROOT,
              "the key is of generation %d, and the latest is %d. If you trust that the older"
                  + " master secret was not stolen, add --min-generation %1$d",
              generation,
              latest));
    }
  }

  /** Contains only what was verified, and no other member of the file. */
  private static ObjectNode json(PublishedKey key, Endorsements endorsements) {
    AppKeyStatement statement = key.statement();
    ObjectNode json =
        Output.object()
            .put("valid", true)
            .put("app_id", statement.app().value())
            .put("key", statement.name())
            .put("algorithm", statement.algorithm().word())
            .put("public_key", statement.publicKey())
            .put("generation", statement.generation())
            .put("latest_generation", endorsements.latestGeneration());
    key.address().ifPresent(address -> json.put("address", address.address()));
    statement.policyHash().ifPresent(hash -> json.put("policy_hash", hash.toString()));
    key.policy().ifPresent(policy -> json.set("policy", policy.json()));
    return json.put("endorsements", endorsements.endorsing())
        .put("members", endorsements.members());
  }
}
