package io.novakms.http.api;

import io.novakms.auth.ResponseSigner;
import io.novakms.auth.ResponseSigner.Endorsement;
import io.novakms.crypto.SigningKey;
import io.novakms.http.guard.PubliclyLimited;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.proof.ClusterKeyStatement;
import io.novakms.proof.NodeKeyStatement;
import io.novakms.registry.ChainFacts;
import io.novakms.secret.VerifiedSecret;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.math.BigInteger;
import java.util.List;

/**
 * {@code GET /.well-known/cluster-key}: this node's endorsement of the key that signs proofs, and
 * the cluster keys' certificates of this node.
 */
@ApplicationScoped
@Path("/.well-known/cluster-key")
@Produces(MediaType.APPLICATION_JSON)
@PubliclyLimited
public class ClusterKeyResource {
  private final Gate gate;
  private final ChainFacts chain;
  private final ResponseSigner signer;

  /** Kept so that unauthenticated callers can't cause 64 signatures per request; null at first. */
  private volatile NodeCertificates issued;

  /** A {@link ClusterKeyStatement} with the wallet and the signature of the endorsing node. */
  public record ClusterKeyResponse(
      BigInteger chainId,
      String kmsRegistry,
      String masterSecretHash,
      String signer,
      long latestGeneration,
      String node,
      String signature,
      List<String> certificates) {}

  /** For the container's proxy, which calls no method of it. */
  public ClusterKeyResource() {
    this(null, null, null);
  }

  /** Creates the resource of the node behind {@code gate}. */
  @Inject
  public ClusterKeyResource(Gate gate, ChainFacts chain, ResponseSigner signer) {
    this.gate = gate;
    this.chain = chain;
    this.signer = signer;
  }

  /** Returns the endorsement, or 503 while the gate is closed. */
  @GET
  public ClusterKeyResponse clusterKey() {
    ClusterKeyStatement statement;
    List<String> certificates;
    try (GatePermit permit = gate.enter()) {
      statement = statement(permit.secret());
      certificates = certificates(permit.secret());
    }
    Endorsement endorsement = signer.endorse(statement);
    return new ClusterKeyResponse(
        statement.chainId(),
        statement.kmsRegistry().address(),
        statement.masterSecretHash().toString(),
        statement.signer().address(),
        statement.latestGeneration(),
        endorsement.node().address(),
        endorsement.signature(),
        certificates);
  }

  private ClusterKeyStatement statement(VerifiedSecret secret) {
    try (SigningKey key = secret.keys().clusterKey()) {
      return new ClusterKeyStatement(
          chain.chainId(),
          chain.kmsRegistry(),
          secret.hash(),
          key.address().orElseThrow(),
          secret.generation());
    }
  }

  private List<String> certificates(VerifiedSecret secret) {
    NodeKeyStatement node = signer.nodeKeys();
    NodeCertificates last = issued;
    if (last == null || !last.areFor(node, secret)) {
      last = NodeCertificates.issue(node, secret);
      issued = last;
    }
    return last.signatures();
  }
}
