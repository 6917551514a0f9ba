package io.novakms.cli.node;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Json;
import io.novakms.cli.Output;
import io.novakms.cli.node.NodeSecret.Candidate;
import io.novakms.secret.custody.CustodyFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms rotate prepare}. */
@Command(
    name = "prepare",
    description = {
      "Create the next generation, give it to every member, and save its custody file. Apps notice"
          + " nothing until the commit.",
      "It first checks every condition, and names all that are not met. If it is interrupted, run"
          + " it again."
    },
    footer = {
      "  nova-kms rotate prepare --custody-file custody-1.json --node https://kms-1.example.org"
          + " --key operator.json",
      "  nova-kms rotate prepare --custody-file custody-1.json --dir node-1 --dry-run"
    })
final class RotatePrepareCommand extends NodeSubcommand {
  private static final String EXPOSURES = "exposures";
  private static final String EXPOSED =
      "a recording could reveal the new keys once P-384 is broken. See docs/guide/post-quantum.md.";

  @Option(
      names = "--custody-file",
      paramLabel = "FILE",
      description =
          "Save the new secret's custody file in this new file. Required if the cluster has"
              + " custodians.")
  private Path target;

  @Option(names = "--dry-run", description = "Only check the conditions.")
  private boolean isDryRun;

  @Option(
      names = "--accept-exposure",
      description =
          "Go on although a member, custodian or app would protect the new keys with P-384 alone.")
  private boolean acceptsExposure;

  @Override
  ExitCode run(NodeAccess node) {
    NodeSecret secret = NodeSecret.at(node);
    Optional<CustodyDownload> download = Optional.ofNullable(target).map(CustodyDownload::new);
    progress("Checking the conditions at every member.");
    JsonNode check = node.call(AdminOperation.ROTATE_CHECK);
    List<String> problems = new ArrayList<>(Json.texts(check.required("problems")));
    List<String> exposures = Json.texts(check.required(EXPOSURES));
    if (acceptsExposure && !exposures.isEmpty()) {
      Output.listing("Warning: " + EXPOSED, exposures).forEach(this::progress);
    } else if (!exposures.isEmpty()) {
      problems.addAll(exposures);
      problems.add(EXPOSED + " To rotate nevertheless, add --accept-exposure");
    }
    fileProblem(secret, download).ifPresent(problems::add);
    if (secret.custodians() == 0) {
      progress(NodeSecret.NO_CUSTODIANS);
    }
    if (isDryRun || !problems.isEmpty()) {
      return report(problems, exposures);
    }

    progress("Giving the new generation to every member.");
    AdminOperation prepare =
        acceptsExposure ? AdminOperation.ROTATE_PREPARE_EXPOSED : AdminOperation.ROTATE_PREPARE;
    JsonNode proposal = node.call(prepare);
    Candidate candidate = Candidate.of(proposal.path("rotation"));
    Optional<CustodyFile> file =
        download.map(to -> to.save(proposal.path("custody_file").asString(""), candidate.hash()));
    progress("Telling every member that the rotation is prepared.");
    node.call(
        AdminOperation.ROTATE_CONFIRM, Output.object().put("hash", candidate.hash().toString()));
    print(candidate, proposal.at("/rotation/recipients"), file, exposures);
    return ExitCode.OK;
  }

  private static Optional<String> fileProblem(
      NodeSecret secret, Optional<CustodyDownload> download) {
    if (secret.custodians() == 0) {
      return download.map(
          unused ->
              "The node has no custodians, so there is no custody file. Set KMS_CUSTODIANS, or"
                  + " leave out --custody-file");
    }
    return download.isEmpty()
        ? Optional.of("The cluster has custodians. Name a new file with --custody-file FILE")
        : download.get().problem(secret.candidate().map(Candidate::hash));
  }

  private ExitCode report(List<String> problems, List<String> exposures) {
    ObjectNode json = Output.object().put("prepared", false);
    problems.forEach(json.putArray("problems")::add);
    exposures.forEach(json.putArray(EXPOSURES)::add);
    String text =
        problems.isEmpty()
            ? "All conditions are met. Nothing was changed."
            : "Nothing was changed, because these conditions are not met:";
    output().result(json, Output.listing(text, problems));
    return ExitCode.okIf(problems.isEmpty());
  }

  private void print(
      Candidate candidate, JsonNode members, Optional<CustodyFile> file, List<String> exposures) {
    ObjectNode json =
        Output.object()
            .put("prepared", true)
            .put("generation", candidate.generation())
            .put("hash", candidate.hash().toString())
            .put("custody_file", file.map(saved -> target.toString()).orElse(null))
            .put("custody_digest", file.map(CustodyFile::digest).orElse(null));
    json.set("members", members);
    json.putArray("problems");
    exposures.forEach(json.putArray(EXPOSURES)::add);
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("generation", String.valueOf(candidate.generation())));
    rows.add(List.of("hash", candidate.hash().toString()));
    members.forEach(member -> rows.add(List.of("member", member.asString(""))));
    file.ifPresent(
        saved -> {
          List<String> names = saved.entries().stream().map(one -> one.custodian().name()).toList();
          rows.add(List.of("custody file", target.toString()));
          rows.add(List.of("digest", saved.digest()));
          rows.add(List.of("custodians", saved.threshold() + " of " + String.join(", ", names)));
        });
    String first = file.isPresent() ? "Copy the custody file to a safe place. Then run" : "Run";
    String next = " 'nova-kms rotate commit --generation " + candidate.generation() + "'.";
    List<String> lines = Output.aligned(rows);
    lines.add("The rotation is prepared. " + first + next);
    output().result(json, lines);
  }
}
