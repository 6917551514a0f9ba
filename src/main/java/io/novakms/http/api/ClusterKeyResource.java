package io.novakms.http.api;

import io.novakms.auth.ResponseSigner;
import io.novakms.auth.ResponseSigner.Endorsement;
import io.novakms.crypto.SigningKey;
import io.novakms.http.guard.PubliclyLimited;
import io.novakms.node.Gate;
import io.novakms.node.GatePermit;
import io.novakms.proof.ClusterKeyStatement;
import io.novakms.registry.ChainFacts;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.MediaType;
import java.math.BigInteger;

/** {@code GET /.well-known/cluster-key}: this node's endorsement of the key that signs proofs. */
@ApplicationScoped
@Path("/.well-known/cluster-key")
@Produces(MediaType.APPLICATION_JSON)
@PubliclyLimited
public class ClusterKeyResource {
  private final Gate gate;
  private final ChainFacts chain;
  private final ResponseSigner signer;

  /** A {@link ClusterKeyStatement} with the wallet and the signature of the endorsing node. */
  public record ClusterKeyResponse(
      BigInteger chainId,
      String kmsRegistry,
      String masterSecretHash,
      String signer,
      long latestGeneration,
      String node,
      String signature) {}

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
    ClusterKeyStatement statement = statement();
    Endorsement endorsement = signer.endorse(statement);
    return new ClusterKeyResponse(
        statement.chainId(),
        statement.kmsRegistry().address(),
        statement.masterSecretHash().toString(),
        statement.signer().address(),
        statement.latestGeneration(),
        endorsement.node().address(),
        endorsement.signature());
  }

  private ClusterKeyStatement statement() {
    try (GatePermit permit = gate.enter();
        SigningKey key = permit.secret().keys().clusterKey()) {
      return new ClusterKeyStatement(
          chain.chainId(),
          chain.kmsRegistry(),
          permit.secret().hash(),
          key.address().orElseThrow(),
          permit.secret().generation());
    }
  }
}
