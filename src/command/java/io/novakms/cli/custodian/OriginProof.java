package io.novakms.cli.custodian;

import io.novakms.attestation.OriginRecord;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.proof.ClusterKeyStatement;
import io.novakms.secret.custody.ClusterIdentity;
import io.novakms.tool.NodeClient;
import io.novakms.tool.OriginCheck;
import io.novakms.tool.ToolException;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * Shows a custodian which image generated the master secret.
 *
 * @param isRequired whether the command must fail if that is not proven
 */
record OriginProof(OriginCheck check, boolean isRequired, Report report) {
  private static final String LINE = "origin";

  /**
   * Shows the origin of the secret that {@code wallet} endorses, and returns whether the command
   * may succeed.
   */
  boolean showServedBy(NodeClient node, Wallet wallet) {
    Optional<OriginCheck.Subject> served = endorsed(node, wallet);
    served.ifPresent(subject -> report.line("secret", subject.hash()));
    OriginCheck.Finding finding =
        served
            .map(subject -> check.newest(subject, List.of(OriginCheck.at(node))))
            .orElseGet(
                () ->
                    OriginCheck.Finding.notProven(
                        "the node endorses no secret now. Try again once it serves", true));
    report.line(LINE, finding.text());
    if (isRequired && !finding.isProven()) {
      report.line("", OriginCheck.ADVICE);
      return false;
    }
    return true;
  }

  /**
   * Shows the origin of the secret in {@code copy}. A record that only the node has is saved beside
   * the copy, because no node will have it when the copy is needed.
   *
   * @return the copy's records, which the node must get back even if this custodian names another
   *     image
   * @throws ToolException if the origin is required and not proven
   */
  List<OriginRecord> showOf(SavedCopy copy, NodeClient node) {
    ClusterIdentity cluster = copy.file().cluster();
    OriginCheck.Source saved =
        hash -> copy.origins().stream().filter(origin -> origin.hash().equals(hash)).findFirst();
    OriginCheck.Finding finding =
        check.newest(
            new OriginCheck.Subject(cluster.chainId(), cluster.kmsRegistry(), cluster.secretHash()),
            List.of(saved, OriginCheck.at(node)));
    report.line(LINE, finding.text());
    if (isRequired && !finding.isProven()) {
      throw new ToolException(
          "the secret's origin is not proven: nothing was sent. " + OriginCheck.ADVICE);
    }
    finding
        .proof()
        .filter(proof -> !check.images().isEmpty() && !copy.origins().contains(proof))
        .ifPresent(proof -> report.line("", copy.keep(proof)));
    return copy.origins();
  }

  /** The hash must come from the attested wallet, because anyone can alter the node's status. */
  private static Optional<OriginCheck.Subject> endorsed(NodeClient node, Wallet wallet) {
    try {
      JsonNode body = node.get("/.well-known/cluster-key").body();
      ClusterKeyStatement statement =
          new ClusterKeyStatement(
              body.path("chain_id").bigIntegerValue(BigInteger.ZERO),
              Wallet.parse(body.path("kms_registry").asString("")),
              new SecretHash(body.path("master_secret_hash").asString("")),
              Wallet.parse(body.path("signer").asString("")),
              body.path("latest_generation").asLong(0));
      Wallet endorser =
          new Eip191(CryptoProviders.available())
              .recover(statement.text(), body.path("signature").asString(""));
      return Optional.of(
              new OriginCheck.Subject(
                  statement.chainId(), statement.kmsRegistry(), statement.masterSecretHash()))
          .filter(subject -> endorser.equals(wallet));
    } catch (ToolException | KmsException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
