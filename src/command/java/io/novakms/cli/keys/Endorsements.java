package io.novakms.cli.keys;

import io.novakms.caller.CallException;
import io.novakms.caller.NodeAddress;
import io.novakms.caller.Transport;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.CommandException;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.Majority;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerHttp;
import io.novakms.proof.ClusterKeyStatement;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.Provider;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * What the current members say about a proof.
 *
 * @param hash the master secret's hash on the chain
 * @param supporters the members that endorse its signer for the chain's current hash, with a latest
 *     generation that makes the key's generation acceptable
 * @param silent the number of members that gave no signed endorsement for that hash
 * @param latestGeneration the latest generation that all supporters have
 * @param objection why a member that endorses the signer does not support the key's generation
 */
record Endorsements(
    SecretHash hash,
    List<NodeAddress> supporters,
    int silent,
    int members,
    long latestGeneration,
    Optional<String> objection) {
  private static final Duration NODE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Asks every member of {@code cluster} for its endorsement.
   *
   * @throws CommandException UNAVAILABLE if the chain has no hash, as during a rotation
   */
  static Endorsements collect(
      PublishedKey key,
      AcceptedGenerations generations,
      ChainSnapshot cluster,
      Transport transport) {
    String noHash = "KMSRegistry has no master secret hash, as during a rotation. Try again later";
    SecretHash hash = cluster.masterSecretHash().orElseThrow(() -> undecided(noHash));
    List<Member> members = cluster.members().stream().filter(Member::isEligible).toList();
    Map<NodeAddress, Long> supporters = new LinkedHashMap<>();
    List<String> objections = new ArrayList<>();
    // A member whose record can't be read still counts toward the majority that is needed.
    int silent = cluster.unknown().size();
    for (Member member : members) {
      Optional<NodeAddress> node = ClusterNodes.addressOf(member.instance());
      Optional<ClusterKeyStatement> endorsed = node.flatMap(at -> fetch(at, key, hash, transport));
      if (endorsed.isEmpty()) {
        silent++;
      } else if (endorsed.get().signer().equals(key.signer())) {
        long latest = endorsed.get().latestGeneration();
        generations
            .objection(key.statement().generation(), latest)
            .ifPresentOrElse(objections::add, () -> supporters.put(node.get(), latest));
      }
    }
    return new Endorsements(
        hash,
        List.copyOf(supporters.keySet()),
        silent,
        members.size() + cluster.unknown().size(),
        supporters.values().stream().min(Long::compare).orElse(0L),
        objections.stream().findFirst());
  }

  /**
   * Checks a proof against the cluster that the user trusts, never the one that the proof names.
   *
   * @return the endorsements that support the proof, which are those of a majority
   * @throws CommandException if the proof is invalid, or too few members respond
   */
  static Endorsements verify(
      PublishedKey key,
      AcceptedGenerations generations,
      ClusterOptions cluster,
      ClusterNodes nodes) {
    PublishedKey.require(
        key.kmsRegistry().equals(cluster.settings().kmsRegistry()),
        "it is from another cluster, whose KMSRegistry is " + key.kmsRegistry());
    try (JsonRpc rpc = cluster.provider()) {
      BigInteger chainId = new Provider(rpc).chainId();
      PublishedKey.require(
          key.chainId().equals(chainId),
          "it is for chain " + key.chainId() + ", but the provider serves chain " + chainId);
    }
    Endorsements endorsements = collect(key, generations, nodes.read(), nodes.transport());
    endorsements.requireMajority();
    return endorsements;
  }

  /**
   * Checks that a majority supports the proof.
   *
   * @throws CommandException UNAVAILABLE if the silent members could change that, else REFUSED
   */
  void requireMajority() {
    if (members > 0 && supporters.size() >= new Majority(members).size()) {
      return;
    }
    if (members == 0) {
      throw undecided("the registry lists no member. Check KMS_APP_ID and the registry's address");
    }
    if (2 * (supporters.size() + silent) > members) {
      throw undecided(this + ", and " + silent + " did not respond. Try again later");
    }
    String advice = ". If the master secret was rotated since it was made, ask for a new proof";
    throw PublishedKey.invalid(objection.orElse("only " + this + advice));
  }

  /** Returns the failure for a proof that may be valid. */
  static CommandException undecided(String reason) {
    return CommandException.unavailable("The proof can't be verified now: " + reason);
  }

  @Override
  public String toString() {
    return supporters.size() + " of " + members + " members endorse its signer";
  }

  /**
   * Returns what the node's wallet has signed for this cluster and hash. A member that endorses a
   * key for another hash has not seen a rotation yet, and anyone can have sent an unsigned
   * response.
   */
  private static Optional<ClusterKeyStatement> fetch(
      NodeAddress node, PublishedKey key, SecretHash hash, Transport transport) {
    try {
      PeerHttp.Answer response =
          transport.get(node.url(), "/.well-known/cluster-key", NODE_TIMEOUT);
      JsonNode body = StrictJson.value(new String(response.body(), StandardCharsets.UTF_8));
      Wallet signer = Wallet.parse(body.path("signer").asString(""));
      long latest = body.path("latest_generation").asLong(0);
      ClusterKeyStatement statement =
          new ClusterKeyStatement(key.chainId(), key.kmsRegistry(), hash, signer, latest);
      Wallet endorser =
          new Eip191(CryptoProviders.available())
              .recover(statement.text(), body.path("signature").asString(""));
      return endorser.equals(node.wallet()) ? Optional.of(statement) : Optional.empty();
    } catch (CallException | KmsException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
